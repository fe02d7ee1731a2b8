package io.holdfast.proxy;

/** A request cannot be routed safely at present. The client should retry it. */
final class Unroutable extends Exception {

    private static final long serialVersionUID = 1L;

    Unroutable(String message) {
        super(message, null, false, false);
    }
}
