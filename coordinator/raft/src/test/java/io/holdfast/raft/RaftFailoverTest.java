package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.StorageException;
import io.holdfast.testkit.log.ReplicatedGroupConformance;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failover, including the quick part of {@link RaftLogConformanceTest}. */
@Tag("slow")
class RaftFailoverTest {

    private static final long SEED = 1;

    @Test
    void threeNodesKeepOneLogWhenTheLeaderCrashes(@TempDir Path directory) throws StorageException {
        ReplicatedGroupConformance.verifyFailover(new RatisGroup(3, directory, SEED), SEED);
    }

    @Test
    void aLeaderWhosePortIsClosedIsReplacedBeforeTheElectionTimeout(@TempDir Path directory) throws Exception {
        RatisGroup group = new RatisGroup(3, directory, SEED);
        try (RaftNodes nodes = new RaftNodes(group)) {
            for (RaftNodes.Node node : nodes.all().toList()) {
                node.start(0);
            }
            nodes.commit(1);
            // The leader keeps its short timeout.
            group.stretchElectionTimeout(100);
            RaftNodes.Node first = nodes.leader();
            for (RaftNodes.Node node : nodes.all().filter(node -> node != first).toList()) {
                node.stop();
                node.startAgain();
            }
            nodes.commit(1);
            nodes.awaitTold(nodes.most(), nodes.all());
            assertThat(nodes.leader()).isSameAs(first);

            long before = group.nowMillis();
            first.stop();

            nodes.commit(1);
            assertThat(group.nowMillis() - before).isLessThan(nodes.leader().settings().minElectionMillis() / 2);
        }
    }
}
