package io.holdfast.examples.participant;

import io.holdfast.fence.FenceResult;
import java.sql.SQLException;
import org.slf4j.Logger;

/** Logs each call with its correlation id, which finds the lines of one order in all services. */
public record LoggedStore(Logger log, FencedStore next) implements FencedStore {

    @Override
    public FenceResult deliver(Delivery delivery, Route route) throws SQLException, RejectedException {
        try {
            FenceResult result = next.deliver(delivery, route);
            report(delivery, result.name());
            return result;
        } catch (SQLException | RejectedException | RuntimeException e) {
            report(delivery, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void report(Delivery delivery, String result) {
        log.info("correlationId={} gid={} branch={} {}: {}", delivery.trace().correlationId(delivery.gid()),
                delivery.gid(),
                delivery.branchId(), delivery.operation().wireName(), result);
    }
}
