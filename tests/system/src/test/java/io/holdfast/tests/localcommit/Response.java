package io.holdfast.tests.localcommit;

/** The result of an order as its customer sees it. */
record Response(Type type, String detail) {

    enum Type {
        SUCCESS,
        /** Any exception other than {@code UnknownOutcomeException}. */
        FAILURE,
        UNKNOWN,
        /** The connection to the shop broke. */
        NONE
    }
}
