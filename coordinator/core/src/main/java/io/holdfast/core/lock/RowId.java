package io.holdfast.core.lock;

/** The unit of locking. */
public record RowId(String database, Row row) {}
