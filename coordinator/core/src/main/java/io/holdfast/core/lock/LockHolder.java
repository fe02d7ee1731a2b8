package io.holdfast.core.lock;

/** A locked row and the transaction that holds it. */
public record LockHolder(RowId row, String gid) {}
