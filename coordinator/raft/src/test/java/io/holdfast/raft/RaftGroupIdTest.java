package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.group.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The id of a group, and disks that go back in time. Three nodes in this process. */
@Tag("nightly")
@Tag("slow")
class RaftGroupIdTest {

    private static final int FEW = 5;

    @TempDir
    Path directory;

    private RaftNodes nodes = new RaftNodes(new RatisGroup(3, Path.of("unused"), 1));

    @AfterEach
    void stop() throws StorageException {
        nodes.close();
    }

    private void start(boolean isFoundedWithoutAnId) throws StorageException {
        nodes = new RaftNodes(new RatisGroup(3, directory, 11));
        for (int node = 0; node < 3; node++) {
            if (isFoundedWithoutAnId) {
                RaftLog.beginIn(nodes.get(node).settings(), GroupId.NONE);
            }
            nodes.get(node).start(0);
        }
    }

    @Test
    void aRunningGroupIsGivenAnIdThatItKeeps() throws Exception {
        start(true);
        nodes.commit(FEW);
        assertThat(nodes.all().map(node -> node.log().group())).containsOnly(GroupId.NONE);
        GroupId given = GroupId.forRunningGroup();
        nodes.leader().log().giveGroup(given);
        nodes.await("the id", () -> nodes.all().allMatch(node -> node.log().group().equals(given)));
        nodes.leader().log().giveGroup(GroupId.forRunningGroup());
        nodes.commit(FEW);
        RaftNodes.Node led = nodes.leader();
        led.stop();
        nodes.commit(FEW);
        led.startAgain();
        nodes.awaitTold(nodes.most(), nodes.all());
        assertThat(nodes.all().map(node -> node.log().group())).containsOnly(given);
    }

    @Test
    void aLogKeepsItsGroupWhateverIsConfigured() throws Exception {
        start(false);
        nodes.commit(FEW);
        GroupId own = nodes.get(0).log().group();
        assertThat(own.isKnown()).isTrue();
        nodes.get(0).stop();
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> RaftLog.beginIn(nodes.get(0).settings(), GroupId.random()))
                .withMessageContaining(own.toString());
    }

    @Test
    void aNodeOnAnOlderCopyOfItsDiskCatchesUpAlthoughNothingNewComes() throws Exception {
        start(false);
        nodes.commit(FEW);
        RaftNodes.Node leader = nodes.leader();
        RaftNodes.Node older = nodes.other(leader);
        nodes.awaitTold(nodes.most(), nodes.all());
        older.stop();
        Path own = older.settings().directory();
        Path copy = directory.resolve("copy");
        copy(own, copy);
        long toldThen = older.told;
        older.startAgain();
        nodes.commit(4 * FEW);
        nodes.awaitTold(nodes.most(), nodes.all());
        nodes.loseEverything(older);
        copy(copy, own);
        older.start(toldThen);
        nodes.awaitTold(nodes.most(), nodes.all());
        assertThat(leader.leads).as("nobody else had to lead for that").isTrue();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (!Files.isDirectory(target)) {
                    Files.copy(file, target);
                }
            }
        }
    }
}
