package io.holdfast.fence.internal;

/** Marks a proxy of a HikariCP pool that only observes its use, and selects no other database or schema. */
public interface ObservedPool {}
