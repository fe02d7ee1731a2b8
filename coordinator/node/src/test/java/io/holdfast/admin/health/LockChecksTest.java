package io.holdfast.admin.health;

import static io.holdfast.node.testing.SeataCommands.FOREIGN_WRITE;
import static io.holdfast.node.testing.SeataCommands.at;
import static io.holdfast.node.testing.SeataCommands.begin;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.testkit.server.RecordingCoordinator;
import io.holdfast.testkit.server.Transactions;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockChecksTest {

    private static final Duration THRESHOLD = Thresholds.DEFAULT.locked();

    private final RecordingCoordinator coordinator = new RecordingCoordinator();
    private final Core core = coordinator.runsCore();

    @BeforeEach
    void lockRows() {
        Stream.of(begin("open"), at("open", "1", "stock:secret"), begin("waiter"), at("waiter", "2", "stock:secret"),
                begin("blocked"), at("blocked", "3", "orders:secret"), new Command.Conclude("blocked", Decision.CANCEL),
                new Command.Answered("blocked", 0, Operation.CANCEL, false, false, FOREIGN_WRITE))
                .forEach(command -> coordinator.step(core, command));
    }

    @Test
    void blockedRollbackIsAFindingAtOnce() {
        assertThat(check(10, THRESHOLD.minusMillis(1)).findings()).singleElement().asString()
                .contains("blocks its rollback", "orders", "holdfast tx show blocked").doesNotContain("secret");
    }

    @Test
    void oldHolderIsAFindingButAWaiterIsNot() {
        assertThat(check(10, THRESHOLD).findings()).extracting(Finding::subject).containsExactly("blocked", "open");
    }

    @Test
    void uncheckedHoldersMakeTheResultIncomplete() {
        assertThat(check(1, Duration.ZERO).status()).isEqualTo(CheckResult.Status.INCOMPLETE);
    }

    private CheckResult check(int transactions, Duration age) {
        CheckResult.Builder result = CheckResult.of(Risk.ROW_LOCKS);
        LockChecks.holders(core.locks(transactions), Instant.ofEpochMilli(Transactions.CREATED_MILLIS).plus(age),
                THRESHOLD, result);
        return result.build();
    }
}
