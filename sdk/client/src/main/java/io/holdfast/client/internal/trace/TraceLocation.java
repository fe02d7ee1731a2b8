package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;

/**
 * The position of some work in its trace, which work on any thread can continue from.
 *
 * @param gid           empty outside a transaction
 * @param parentGid     of a nested transaction; otherwise empty
 * @param correlationId the outermost gid; empty outside a transaction
 * @param context       what the requests of this work carry
 */
public record TraceLocation(String gid, String parentGid, String correlationId, TraceContext context) {

    public static final TraceLocation NONE = new TraceLocation("", "", "", TraceContext.NONE);
}
