package io.holdfast.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.log.FileLogOptions;
import org.junit.jupiter.api.Test;

class LogRoomTest {
    private static final long LEAST_ENTRY_BYTES = 4_096;

    /** A log never shrinks. If it takes all the room of a small disk, new transactions are refused for ever. */
    @Test
    void aSnapshotComesBeforeManySmallEntriesFillMoreThanTwoFiles() {
        assertThat(SnapshotOptions.DEFAULT.snapshotEntries() * LEAST_ENTRY_BYTES)
                .isLessThanOrEqualTo(2 * FileLogOptions.DEFAULT.segmentBytes());
    }
}
