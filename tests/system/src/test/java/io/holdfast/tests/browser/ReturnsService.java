package io.holdfast.tests.browser;

import static io.holdfast.client.Workflow.step;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.OngoingException;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.FenceSettings.Create;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;

/** The shop's Java service. Its workflow completes one step and waits in the second. */
final class ReturnsService implements AutoCloseable {

    @Branch("returns")
    interface Returns {
        @Action
        void open(String parcel);

        @Compensate
        void cancel(String parcel);
    }

    private static final class ReturnsWorkflow implements Returns {
        @Override
        public void open(String parcel) {
            step("print label", String.class, () -> "label for " + parcel);
            step("await parcel", () -> {
                throw new OngoingException(Duration.ofHours(1));
            });
        }

        @Override
        public void cancel(String parcel) {
            // The steps have no effects.
        }
    }

    private final Holdfast holdfast;

    ReturnsService(List<String> serverUrls, String token) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        holdfast = Holdfast.connect(Map.of("holdfast.server", String.join(",", serverUrls), "holdfast.token", token));
        holdfast.register(Returns.class, new ReturnsWorkflow(),
                Fence.steps(database, FenceSettings.defaults().withCreate(Create.ALWAYS)));
    }

    void startReturn(String gid) {
        Returns returns = holdfast.branch(Returns.class);
        holdfast.saga().then(returns::open, "parcel-17").gid(gid).start();
    }

    @Override
    public void close() {
        holdfast.close();
    }
}
