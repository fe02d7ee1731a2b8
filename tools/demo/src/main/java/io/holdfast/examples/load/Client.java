package io.holdfast.examples.load;

import io.holdfast.examples.gateway.Backoff;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.market.OrderRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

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
    private final LoadStatistics statistics;
    private final LongConsumer watch;

    /**
     * @param catalogue the prices and merchants that the client sees
     * @param watch     receives the {@link System#nanoTime} at which each confirmed order was first sent
     */
    Client(Catalogue catalogue, GatewayClient gateway, JournalWriter journal, LoadStatistics statistics,
            LongConsumer watch) {
        this.catalogue = catalogue;
        this.gateway = gateway;
        this.journal = journal;
        this.statistics = statistics;
        this.watch = watch;
    }

    /** @param dueAtNanos the planned time of the order, from which its latency counts */
    void buy(OrderRequest order, long dueAtNanos) throws InterruptedException {
        journal.placed(catalogue.ticket(order));
        statistics.placed();
        switch (place(order)) {
            case Answer.Known(OrderStatus status, String reason) -> tell(order, status, reason, dueAtNanos);
            case Answer.NotTaken(String reason) -> tell(order, OrderStatus.REJECTED, reason, dueAtNanos);
            case Answer.Missing _ -> tell(order, OrderStatus.REJECTED, "no_such_address", dueAtNanos);
            case Answer.Unknown(String reason) -> {
                tell(order, OrderStatus.UNKNOWN, reason, dueAtNanos);
                resolve(order.requestId());
            }
        }
    }

    private void tell(OrderRequest order, OrderStatus status, String reason, long dueAtNanos) {
        journal.responded(order.requestId(), status, reason);
        statistics.responded(order.mode(), status, System.nanoTime() - dueAtNanos);
    }

    private Answer place(OrderRequest order) throws InterruptedException {
        long firstSentAtNanos = System.nanoTime();
        Answer answer = gateway.place(order);
        // If nothing was accepted, the client does not retry: retries would triple the load just when the gateway is at capacity. A request that may
        // have been accepted is sent again.
        boolean mayBeUnderWay = answer instanceof Answer.Unknown;
        for (int attempt = 2; mayBeUnderWay && attempt <= ATTEMPTS && !(answer instanceof Answer.Known); attempt++) {
            Thread.sleep(RETRY_PAUSE_MILLIS * (attempt - 1));
            answer = gateway.place(order);
        }
        if (answer instanceof Answer.Known(OrderStatus status, String _)) {
            if (status == OrderStatus.CONFIRMED) {
                // The time of the first attempt, because that one may have led to the decision.
                watch.accept(firstSentAtNanos);
            }
            return answer;
        }
        // If a later attempt was not accepted, the first one may still take effect.
        return mayBeUnderWay && !(answer instanceof Answer.Unknown) ? new Answer.Unknown("no_answer") : answer;
    }

    private void resolve(String requestId) throws InterruptedException {
        long missingSinceNanos = System.nanoTime();
        Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, RESOLVE_SECONDS);
        do {
            switch (gateway.lookUp(requestId)) {
                case Answer.Known(OrderStatus status, String reason) -> {
                    resolved(requestId, status, reason);
                    return;
                }
                case Answer.Missing _ -> {
                    if (System.nanoTime() - missingSinceNanos >= BELIEVED_AFTER_NANOS) {
                        resolved(requestId, OrderStatus.REJECTED, "never_begun");
                        return;
                    }
                }
                case Answer.NotTaken _ -> missingSinceNanos = System.nanoTime();
                case Answer.Unknown _ -> missingSinceNanos = System.nanoTime();
            }
        } while (backoff.pause());
    }

    private void resolved(String requestId, OrderStatus status, String reason) {
        journal.resolved(requestId, status, reason);
        statistics.resolved(status);
    }
}
