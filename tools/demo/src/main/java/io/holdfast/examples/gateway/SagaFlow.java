package io.holdfast.examples.gateway;

import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.market.OrderMode;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.rest.Reply;
import io.holdfast.examples.stock.NestedTcc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Places an order as a Saga: submits the steps on dtm's interface, then waits for the outcome. */
final class SagaFlow implements OrderFlow {
    private static final int PATIENCE_SECONDS = 30;
    private static final Duration ONE_WAIT = Duration.ofSeconds(5);
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 800;

    /** Waits for the end of a transaction, for a limited time. */
    interface Ends {
        Reply await(String gid, Duration atMost) throws InterruptedException;
    }

    private final RetryingCoordinator coordinator;
    private final Ends ends;
    private final Services services;

    SagaFlow(RetryingCoordinator coordinator, Ends ends, Services services) {
        this.coordinator = coordinator;
        this.ends = ends;
        this.services = services;
    }

    @Override
    public Outcome place(String gid, OrderTicket ticket) throws InterruptedException {
        return run(gid, steps(ticket, OrderMode.SAGA));
    }

    /** Places an order whose stock step runs a nested TCC. */
    Outcome placeMixed(String gid, OrderTicket ticket) throws InterruptedException {
        return run(gid, steps(ticket, OrderMode.MIXED));
    }

    private Outcome run(String gid, List<DtmSagas.Step> steps) throws InterruptedException {
        return coordinator.submitSaga(gid, steps) instanceof Reply.State
                ? awaitEnd(gid)
                : Outcome.unknown("no_answer_to_submit");
    }

    private List<DtmSagas.Step> steps(OrderTicket ticket, OrderMode kind) {
        String payload = ticket.toJson();
        return Services.route(ticket).stream().map(service -> kind == OrderMode.MIXED && service == MallService.STOCK
                ? new DtmSagas.Step(services.url(service, NestedTcc.ACTION_PATH),
                        services.url(service, NestedTcc.COMPENSATION_PATH), payload)
                : new DtmSagas.Step(services.url(service, service.action()),
                        services.url(service, service.compensation()), payload))
                .toList();
    }

    private Outcome awaitEnd(String gid) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, PATIENCE_SECONDS);
        while (System.nanoTime() - giveUpAtNanos < 0) {
            if (ends.await(gid, ONE_WAIT) instanceof Reply.State state) {
                Outcome outcome = Outcome.of(state);
                if (outcome.status() != OrderStatus.UNKNOWN) {
                    return outcome;
                }
            } else if (!backoff.pause()) {
                break;
            }
        }
        return Outcome.unknown("still_running");
    }
}
