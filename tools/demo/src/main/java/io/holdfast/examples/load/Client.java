package io.holdfast.examples.load;

import io.holdfast.examples.gateway.Pause;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.journal.Told;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.market.OrderRequest;
import java.util.concurrent.TimeUnit;

/**
 * A customer. It sends an order, repeats it without an answer, and then queries its outcome. It records only the outcomes that it saw.
 * Thread-safe.
 */
final class Client {
    private static final int ATTEMPTS = 3;
    /** All retries together take longer than a restart of the gateway. */
    private static final long RETRY_PAUSE_MILLIS = 500;
    /** Longer than a gateway needs to make an order impossible that never began, which is two minutes. */
    private static final int RESOLVE_SECONDS = 150;
    /** A client that has waited so long can wait longer; thousands of frequent queries would leave no capacity for orders. */
    private static final long FIRST_PAUSE_MILLIS = 2_000;
    private static final long LONGEST_PAUSE_MILLIS = 10_000;
    /** An interrupted request may still be on its way, so "unknown request" is final only after this time. */
    private static final long BELIEVED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final Catalogue catalogue;
    private final GatewayClient gateway;
    private final JournalWriter journal;
    private final Tally tally;
    private final DecisionWatch watch;

    /**
     * @param catalogue the prices and merchants that the client sees
     * @param watch     is notified of every confirmed order
     */
    Client(Catalogue catalogue, GatewayClient gateway, JournalWriter journal, Tally tally, DecisionWatch watch) {
        this.catalogue = catalogue;
        this.gateway = gateway;
        this.journal = journal;
        this.tally = tally;
        this.watch = watch;
    }

    /** @param dueAtNanos the planned time of the order, from which its latency counts */
    void buy(OrderRequest order, long dueAtNanos) throws InterruptedException {
        journal.placed(catalogue.ticket(order));
        tally.placed();
        switch (place(order)) {
            case Answer.Known(Told told, String reason) -> tell(order, told, reason, dueAtNanos);
            case Answer.NotTaken(String reason) -> tell(order, Told.REJECTED, reason, dueAtNanos);
            case Answer.Missing _ -> tell(order, Told.REJECTED, "no_such_address", dueAtNanos);
            case Answer.Unknown(String reason) -> {
                tell(order, Told.UNKNOWN, reason, dueAtNanos);
                resolve(order.requestId());
            }
        }
    }

    private void tell(OrderRequest order, Told told, String reason, long dueAtNanos) {
        journal.told(order.requestId(), told, reason);
        tally.told(order.mode(), told, System.nanoTime() - dueAtNanos);
    }

    private Answer place(OrderRequest order) throws InterruptedException {
        long firstSentAtNanos = System.nanoTime();
        Answer answer = gateway.place(order);
        // If nothing was accepted, the client does not retry: retries would triple the load just when there is no room. A request that may
        // have been accepted is sent again.
        boolean mayBeUnderWay = answer instanceof Answer.Unknown;
        for (int attempt = 2; mayBeUnderWay && attempt <= ATTEMPTS && !(answer instanceof Answer.Known); attempt++) {
            Thread.sleep(RETRY_PAUSE_MILLIS * (attempt - 1));
            answer = gateway.place(order);
        }
        if (answer instanceof Answer.Known(Told told, String _)) {
            if (told == Told.CONFIRMED) {
                // The time of the first attempt, because that one may have led to the decision.
                watch.decided(firstSentAtNanos);
            }
            return answer;
        }
        // If a later attempt was not accepted, the first one may still take effect.
        return mayBeUnderWay && !(answer instanceof Answer.Unknown) ? new Answer.Unknown("no_answer") : answer;
    }

    private void resolve(String requestId) throws InterruptedException {
        long missingSinceNanos = System.nanoTime();
        Pause pause = new Pause(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, RESOLVE_SECONDS);
        do {
            switch (gateway.lookUp(requestId)) {
                case Answer.Known(Told told, String reason) -> {
                    resolved(requestId, told, reason);
                    return;
                }
                case Answer.Missing _ -> {
                    if (System.nanoTime() - missingSinceNanos >= BELIEVED_AFTER_NANOS) {
                        resolved(requestId, Told.REJECTED, "never_begun");
                        return;
                    }
                }
                case Answer.NotTaken _ -> missingSinceNanos = System.nanoTime();
                case Answer.Unknown _ -> missingSinceNanos = System.nanoTime();
            }
        } while (pause.goOn());
    }

    private void resolved(String requestId, Told told, String reason) {
        journal.resolved(requestId, told, reason);
        tally.resolved(told);
    }
}
