package io.holdfast.core;

/**
 * How the coordinator reaches the owner of a prepared transaction that has not reported its decision.
 *
 * @param url         empty if the owner cannot be called: a message is then sent, and a workflow waits
 * @param afterMillis logical time between the last progress and the first call
 * @param owner       the name of the token that prepared a TCC, whose instances receive the call; empty for the server's own token, and
 *                    for other kinds
 */
public record Callback(String url, long afterMillis, String owner) {

    public Callback(String url, long afterMillis) {
        this(url, afterMillis, "");
    }
}
