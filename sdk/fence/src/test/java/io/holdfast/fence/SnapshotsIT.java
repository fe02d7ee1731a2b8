package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Under REPEATABLE READ of InnoDB, a method that has waited for a lock sees what its previous holder has committed. */
class SnapshotsIT {

    private static final Variant VARIANT = Variant.MARIADB_REPEATABLE_READ;
    private static final FenceSettings SETTINGS = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS)
            .withBarrierTable("snapshot_barrier");

    private final SmallPool pool = new SmallPool(VARIANT::open);
    private final DataSource db = pool.dataSource();
    private int reads;

    @BeforeEach
    void createTable() throws SQLException {
        VARIANT.require();
        commitElsewhere("create or replace table snapshots (id int)");
    }

    @AfterEach
    void closePool() throws SQLException {
        pool.close();
    }

    private static void commitElsewhere(String sql) throws SQLException {
        try (Connection other = VARIANT.open(); Statement statement = other.createStatement()) {
            other.setAutoCommit(true);
            statement.execute(sql);
        }
    }

    private String readAfterAnotherCommit() throws SQLException {
        commitElsewhere("insert into snapshots values (1)");
        try (Connection mine = Fence.joining(db).getConnection();
                Statement statement = mine.createStatement();
                ResultSet count = statement.executeQuery("select count(*) from snapshots")) {
            assertThat(count.next()).isTrue();
            assertThat(count.getInt(1)).isEqualTo(++reads);
        }
        return "";
    }

    private static void deliver(Fence fence, String gid, Operation operation, Callable<?> undo, Callable<?> method)
            throws Exception {
        assertThat(fence.pass(new Delivery(new BranchCall(gid, "quota.1", operation), Duration.ofSeconds(20), undo),
                method).result()).isEqualTo(FenceResult.RAN);
    }

    @Test
    void theSnapshotOfAnOperationBeginsWithItsOwnRead() throws Exception {
        for (Fence fence : List.of(Fence.local(db, SETTINGS), Fence.dtm(db, SETTINGS))) {
            for (List<Operation> operations : List.of(List.of(Operation.TRY, Operation.CONFIRM),
                    List.of(Operation.TRY, Operation.CANCEL), List.of(Operation.ACTION, Operation.COMPENSATE))) {
                String gid = Participant.newGid();
                for (Operation operation : operations) {
                    deliver(fence, gid, operation, () -> "", this::readAfterAnotherCommit);
                }
            }
        }
        assertThat(reads).isEqualTo(12);
    }

    @Test
    void soDoesThatOfAStepAndOfItsUndo() throws Exception {
        Fence fence = Fence.steps(db, SETTINGS);
        String gid = Participant.newGid();
        Callable<?> workflow = () -> {
            RecordedSteps steps = Objects.requireNonNull(RecordedSteps.current());
            steps.step("without an undo", this::readAfterAnotherCommit, null);
            return steps.step("with one", this::readAfterAnotherCommit, result -> readAfterAnotherCommit());
        };
        deliver(fence, gid, Operation.ACTION, workflow, workflow);
        deliver(fence, gid, Operation.COMPENSATE, workflow, this::readAfterAnotherCommit);
        assertThat(reads).isEqualTo(4);
    }
}
