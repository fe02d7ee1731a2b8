package io.holdfast.examples.market;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The kinds of transaction for an order. */
public enum OrderMode {
    /** The gateway calls Try and decides. */
    @JsonProperty("tcc")
    TCC,
    /** The coordinator runs the steps. */
    @JsonProperty("saga")
    SAGA,
    /** A Saga whose stock step runs a nested TCC. */
    @JsonProperty("mixed")
    MIXED
}
