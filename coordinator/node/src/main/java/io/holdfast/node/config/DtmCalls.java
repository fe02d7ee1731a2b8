package io.holdfast.node.config;

import io.holdfast.protocol.dtm.CallOrder;

/**
 * How the server calls the participants of dtm's clients.
 *
 * @param xaRepeatMillis the delay before a successful XA call is repeated; 0 for no repetition
 */
public record DtmCalls(int xaRepeatMillis, CallOrder order) {
    public static final DtmCalls DEFAULT = new DtmCalls(1_000, CallOrder.SEQUENTIAL);
}
