package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.testkit.log.ReplicatedGroupConformance;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quick part of {@link RaftLogConformanceTest}. */
@Tag("slow")
class RaftFailoverTest {

    private static final long SEED = 1;

    @Test
    void threeNodesKeepOneLogWhenTheLeaderCrashes(@TempDir Path directory) throws StorageException {
        ReplicatedGroupConformance.verifyFailover(new RatisGroup(3, directory, SEED), SEED);
    }
}
