package io.holdfast.core.lock;

/** A row of a table, identified by the text of its primary key. */
public record Row(String table, String key) {}
