package io.holdfast.examples.stock;

import io.holdfast.api.Operation;
import io.holdfast.examples.participant.Delivery;
import io.holdfast.examples.participant.FencedStore;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.RejectedException;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.rest.Branch;
import io.holdfast.examples.rest.Reply;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.fence.FenceResult;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * The stock step of a mixed order: a Saga action that runs a TCC. The gid of the TCC is derived from that of the Saga, so its decision
 * settles every race between repeated actions and the compensation. Thread-safe.
 */
public final class NestedTcc implements FencedStore {

    public static final String ACTION_PATH = "/saga/take/nested";
    public static final String COMPENSATION_PATH = "/saga/put-back/nested";
    public static final String GID_SUFFIX = "-stock";

    private static final String BRANCH = "shelf";
    private static final long DEADLINE_MILLIS = 30_000;
    /** Shorter than the timeout of the compensation. */
    private static final Duration CONFIRM_WAIT = Duration.ofSeconds(2);

    private static final Route ACTION = new Route(ACTION_PATH, Operation.ACTION, (connection, delivery) -> {
        // The TCC has taken the goods. The fence only records that there is something to compensate.
    });
    private static final Route COMPENSATION = new Route(COMPENSATION_PATH, Operation.COMPENSATE,
            (connection, delivery) -> StockService.putBack(connection, nested(delivery, Operation.COMPENSATE)));

    /** The endpoints that this adds to the stock service. */
    public static final List<Route> ROUTES = List.of(ACTION, COMPENSATION);

    private final FencedStore database;
    private final Route reserve;
    private final RestClient coordinator;
    private final URI ownUrl;

    /** @param routes those of the stock service, of which the TCC uses the Try */
    public NestedTcc(FencedStore database, List<Route> routes, RestClient coordinator, URI ownUrl) {
        this.database = database;
        this.reserve = routes.stream().filter(route -> route.operation() == Operation.TRY).findFirst().orElseThrow();
        this.coordinator = coordinator;
        this.ownUrl = ownUrl;
    }

    @Override
    public FenceResult deliver(Delivery delivery, Route route) throws SQLException, RejectedException {
        try {
            return switch (route.path()) {
                case ACTION_PATH -> take(delivery, coordinator.withHeaders(delivery.trace().values()));
                case COMPENSATION_PATH -> putBack(delivery, coordinator.withHeaders(delivery.trace().values()));
                default -> database.deliver(delivery, route);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the coordinator", e);
        }
    }

    private FenceResult take(Delivery step, RestClient client)
            throws SQLException, RejectedException, InterruptedException {
        Reply.State tcc = begin(step, client);
        if (!tcc.isConfirmed() && !tcc.isCancelled()) {
            tcc = decided(tryAndDecide(nested(step, Operation.TRY), client));
        }
        if (tcc.isCancelled()) {
            throw new RejectedException(tcc.reason());
        }
        return database.deliver(step, ACTION);
    }

    private Reply tryAndDecide(Delivery call, RestClient client) throws SQLException, InterruptedException {
        try {
            return database.deliver(call, reserve).isSuccess()
                    ? client.confirm(call.gid())
                    : client.cancel(call.gid(), "refused_after_cancel");
        } catch (RejectedException e) {
            return client.cancel(call.gid(), e.reason());
        }
    }

    /** Begins the TCC if no action has, so that a late action finds it cancelled. */
    private FenceResult putBack(Delivery step, RestClient client)
            throws SQLException, RejectedException, InterruptedException {
        String gid = step.gid() + GID_SUFFIX;
        Reply.State tcc = client.get(gid) instanceof Reply.State known ? known : begin(step, client);
        if (!tcc.isConfirmed() && !tcc.isCancelled()) {
            tcc = decided(client.cancel(gid, "order_compensated"));
        }
        if (tcc.isCancelled()) {
            return FenceResult.EMPTY;
        }
        if (!tcc.isFinished() && !state(client.await(gid, CONFIRM_WAIT)).isFinished()) {
            throw new IllegalStateException("the goods of " + gid + " cannot be returned before its Confirm");
        }
        // The action may have failed between the decision and its fence record.
        database.deliver(new Delivery(step.gid(), step.branchId(), Operation.ACTION, step.ticket(), step.trace()),
                ACTION);
        return database.deliver(step, COMPENSATION);
    }

    private Reply.State begin(Delivery step, RestClient client) throws InterruptedException {
        return state(client.begin(step.gid() + GID_SUFFIX, DEADLINE_MILLIS, List.of(new Branch(BRANCH,
                ownUrl.resolve(MallService.CONFIRM), ownUrl.resolve(MallService.CANCEL), step.ticket().toJson()))));
    }

    private static Reply.State decided(Reply reply) {
        Reply.State state = state(reply);
        if (!state.isConfirmed() && !state.isCancelled()) {
            throw new IllegalStateException("the nested TCC is still undecided: " + reply);
        }
        return state;
    }

    /** A refusal carries the state that caused it. Without a state the step fails, and the coordinator retries it. */
    private static Reply.State state(Reply reply) {
        Reply known = reply instanceof Reply.Refused refused ? refused.state() : reply;
        if (known instanceof Reply.State state) {
            return state;
        }
        throw new IllegalStateException("the state of the nested TCC is unknown: " + reply);
    }

    private static Delivery nested(Delivery step, Operation operation) {
        return new Delivery(step.gid() + GID_SUFFIX, BRANCH, operation, step.ticket(), step.trace());
    }
}
