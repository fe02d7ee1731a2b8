package io.holdfast.examples.participant;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.api.Operation;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.fence.FenceResult;
import java.sql.SQLException;

/** Faults that last until the user removes them: a delay of every call, and the risk review that blocks the stuck order. Thread-safe. */
public final class ManualFaults implements FencedStore {
    /** PUT starts the review, and DELETE ends it. */
    public static final String REVIEW_PATH = "/review";
    /** Longer than the timeout of a call, so that the user can also provoke timeouts. */
    private static final int MAX_DELAY_MILLIS = 5_000;

    private final FencedStore next;
    private final NumberControl delayMillis = new NumberControl("ms of delay", MAX_DELAY_MILLIS);
    private volatile boolean isUnderReview;

    ManualFaults(FencedStore next) {
        this.next = next;
    }

    void addControls(ServerBuilder server) {
        server.service("/delay", delayMillis);
        server.route().put(REVIEW_PATH).build((context, request) -> review(true));
        server.route().delete(REVIEW_PATH).build((context, request) -> review(false));
    }

    private HttpResponse review(boolean isOpen) {
        isUnderReview = isOpen;
        return HttpResponse.of(isOpen ? "risk review opened\n" : "risk review closed\n");
    }

    @Override
    public FenceResult deliver(Delivery delivery, Route route) throws SQLException, RejectedException {
        if (isUnderReview && delivery.operation() == Operation.CONFIRM && delivery.gid().endsWith(FaultPlan.STUCK)) {
            throw new IllegalStateException("the payment is blocked by an open risk review");
        }
        int millis = delayMillis.value();
        if (millis > 0) {
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the service is shutting down", e);
            }
        }
        return next.deliver(delivery, route);
    }
}
