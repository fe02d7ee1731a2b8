package io.holdfast.client;

/** A request of another service. The branches that it calls join the transaction that its header names. For the filters of servers. */
public final class Incoming {

    private final OpenTransaction transaction;
    private final BodyScope scope;

    private Incoming(OpenTransaction transaction) {
        this.transaction = transaction;
        this.scope = new BodyScope(transaction);
    }

    /**
     * @param header the value of {@link Outgoing#headerName}
     * @throws IllegalArgumentException if it is malformed or not signed: refuse the request, and do not log the value
     */
    public static Incoming of(Client client, String header) {
        return new Incoming(OpenTransaction.joined(client, JoinHeader.verified(header, client)));
    }

    /** The value for {@link CurrentScope} on each thread that works for the request. */
    public Object scope() {
        return scope;
    }

    /** The request is over: it is answered, or nobody waits any more. Called once or more. */
    public void end() {
        transaction.leave();
    }
}
