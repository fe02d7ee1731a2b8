package io.holdfast.conformance.seata;

/** An exception in an {@link Application}. The message has all its causes. */
final class ClientException extends RuntimeException {

    ClientException(String causes) {
        super(causes);
    }
}
