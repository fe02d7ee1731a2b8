package io.holdfast.tests.sdk;

import static io.holdfast.client.Workflow.step;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.FenceSettings.Create;
import io.holdfast.tests.process.Eventually;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;

/**
 * Does workflows of five steps until it is killed. Each step writes a row, and each undo too. Every tenth workflow says no at its end, and
 * one has a slow step.
 * <p>
 * Arguments: the JDBC URL and the address of the server.
 */
public final class TravelAgency {

    static final int STEPS = 5;
    /** Longer than the coordinator waits for an answer. */
    private static final long SLOW_MILLIS = 8_000;

    @Branch("trips")
    interface Trips {
        @Action
        void book(int number);

        @Compensate
        void cancel(int number);
    }

    private record Agency(DataSource database) implements Trips {
        @Override
        public void book(int number) {
            int sum = 0;
            for (int i = 1; i <= STEPS; i++) {
                int step = i;
                sum += step("step " + step, Integer.class, () -> {
                    write(number, step);
                    if (number == 1 && step == 3) {
                        Eventually.pass(SLOW_MILLIS);
                    }
                    return step;
                }, done -> write(number, -done));
            }
            if (sum != STEPS * (STEPS + 1) / 2) {
                throw new IllegalStateException("the results of the steps are wrong: " + sum);
            }
            if (number % 10 == 0) {
                throw new RejectedException("every tenth is refused");
            }
        }

        @Override
        public void cancel(int number) {
            write(number, 0);
        }

        private void write(int number, int step) {
            try (Connection connection = database.getConnection();
                    PreparedStatement insert = connection.prepareStatement("insert into effects values (?, ?)")) {
                insert.setInt(1, number);
                insert.setInt(2, step);
                insert.executeUpdate();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private TravelAgency() {
    }

    public static void main(String[] arguments) throws Exception {
        Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", arguments[1]));
        DataSource pool = EmbeddedShop.pool(arguments[0]);
        holdfast.register(Trips.class, new Agency(Fence.joining(pool)),
                Fence.steps(pool, FenceSettings.defaults().withCreate(Create.ALWAYS)));
        System.out.println("open");
        Thread.currentThread().join();
    }
}
