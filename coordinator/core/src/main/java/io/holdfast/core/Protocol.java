package io.holdfast.core;

import io.holdfast.api.Mode;

/** Decides the next step of a transaction. There is one implementation per mode. */
interface Protocol {

    /**
     * Makes owed whatever the state allows now, and finishes the transaction once nothing is left. Called after every
     * change.
     */
    void advance(Draft draft);

    static Protocol of(Mode mode) {
        return switch (mode) {
            case TCC -> Tcc.PROTOCOL;
            case SAGA -> Saga.PROTOCOL;
        };
    }
}
