package io.holdfast.router.internal.dtm;

/** Where a dtm keeps its transactions. Holdfast lists them as a SQL store does. */
public enum DtmStore {
    SQL, REDIS, BOLT
}
