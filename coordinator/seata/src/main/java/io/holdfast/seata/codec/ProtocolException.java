package io.holdfast.seata.codec;

/** A frame or message that this server cannot read. It ends only the connection that sent it. */
public final class ProtocolException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ProtocolException(String message) {
        super(message, null, false, false);
    }
}
