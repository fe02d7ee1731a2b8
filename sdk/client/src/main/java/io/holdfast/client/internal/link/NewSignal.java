package io.holdfast.client.internal.link;

/**
 * A signal for the workflow of a Saga.
 *
 * @param id      a second signal with this name and id is ignored
 * @param payload JSON; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
public record NewSignal(String gid, String name, String id, byte[] payload) {}
