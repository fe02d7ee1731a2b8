package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A library may hide the failure of a query, after which the method rejects a row that exists. */
class RejectionsAfterFaultsIT {

    private static final Variant VARIANT = Variant.POSTGRESQL_READ_COMMITTED;
    private static final FenceSettings SETTINGS = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS);
    private static final String LOST = "select pg_terminate_backend(pg_backend_pid())";

    private final SmallPool pool = new SmallPool(VARIANT::open);
    private final DataSource db = pool.dataSource();

    @BeforeEach
    void requireDatabase() {
        VARIANT.require();
    }

    @AfterEach
    void closePool() throws SQLException {
        pool.close();
    }

    private String rejectAfter(String state) throws SQLException {
        try (Connection connection = Fence.joining(db).getConnection()) {
            assertThatThrownBy(() -> Variant.execute(connection,
                    state.equals("lost") ? LOST : "do $$ begin raise using errcode = '" + state + "'; end $$"))
                    .isInstanceOf(SQLException.class);
        }
        throw new RejectedException("unknown account");
    }

    private Callable<?> inStep(Callable<String> work) {
        return () -> Objects.requireNonNull(RecordedSteps.current()).step("credit", work, null);
    }

    private static Delivery action() {
        return new Delivery(new BranchCall(Participant.newGid(), "wallet.1", Operation.ACTION), Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"local, lost", "local, 53200", "local, 0A000", "steps, lost", "steps, 58030"})
    void aRejectionAfterAFaultIsRetried(String kind, String state) throws Exception {
        boolean hasSteps = kind.equals("steps");
        Fence fence = hasSteps ? Fence.steps(db, SETTINGS) : Fence.local(db, SETTINGS);
        Delivery action = action();
        Callable<String> failing = () -> rejectAfter(state);

        assertThatThrownBy(() -> fence.pass(action, hasSteps ? inStep(failing) : failing))
                .isNotInstanceOf(RejectedException.class).hasStackTraceContaining("is not final");
        assertThat(fence.pass(action, hasSteps ? inStep(() -> "") : () -> "").result()).isEqualTo(FenceResult.RAN);
    }

    @ParameterizedTest
    @CsvSource({"23505", "P0001", "55P03"})
    void oneAfterAnErrorThatDependsOnTheDataIsFinal(String state) {
        assertThatThrownBy(() -> Fence.local(db, SETTINGS).pass(action(), () -> rejectAfter(state)))
                .isInstanceOf(RejectedException.class);
    }
}
