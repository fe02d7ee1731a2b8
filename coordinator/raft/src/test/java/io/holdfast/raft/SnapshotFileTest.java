package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.RaftSettings.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {

    private static final Peer PEER = new Peer("n1", "127.0.0.1", 7001, "http://127.0.0.1:8801");
    /** The bytes that every release has written. */
    private static final String STORED = """
            holdfast raft cut 2
            origin=RELEASED
            node=n1
            sequence=1234
            term=3
            index=1240
            members=2 7 n1,127.0.0.1:7001,http://127.0.0.1:8801 -
            crc32c=0b7c1696
            """;
    private static final SnapshotFile.Content CONTENT = new SnapshotFile.Content(
            new SnapshotPosition(1_234, 3, 1_240, new Members(2, 7, List.of(PEER), List.of())),
            SnapshotFile.Origin.RELEASED, "n1");

    @TempDir
    Path root;

    @Test
    void theStoredFormatNeverChanges() throws Exception {
        try (RaftDirectory directory = RaftDirectory
                .open(RaftSettings.of("n1", List.of(PEER), root, new UUID(1, 2)))) {
            SnapshotFile file = new SnapshotFile(directory);
            Files.writeString(directory.snapshotFile(), STORED);
            assertThat(file.read()).isEqualTo(CONTENT);

            Files.delete(directory.snapshotFile());
            file.write(CONTENT);
            assertThat(Files.readString(directory.snapshotFile())).isEqualTo(STORED);
        }
    }
}
