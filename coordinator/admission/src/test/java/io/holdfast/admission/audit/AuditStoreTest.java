package io.holdfast.admission.audit;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditStoreTest {

    private static final int MAX_BYTES = 4 * AuditJournal.SEGMENT_BYTES;

    @TempDir
    private Path directory;
    private final List<String> delivered = new CopyOnWriteArrayList<>();

    @Test
    void recordsThatAKilledProcessHasNotDeliveredFollowAfterTheRestart() throws IOException {
        AuditJournal killed = new AuditJournal(directory);
        killed.append(line("seen"), true);
        killed.markDelivered(killed.undelivered());
        killed.append(line("missed"), true);
        Files.writeString(directory.resolve("0".repeat(19) + ".jsonl"), "torn record", StandardOpenOption.APPEND);

        try (AuditStore store = new AuditStore(new AuditJournal(directory), MAX_BYTES, this::collect)) {
            store.append(line("next"), true).join();
            eventually(() -> delivered.contains("next"));
        }

        assertThat(delivered).containsExactly("missed", "next");
    }

    @Test
    void stalledReaderStopsCommandsAtTheLimitAndLosesNothing() throws IOException {
        Semaphore reads = new Semaphore(0);
        byte[] megabyte = line("x".repeat(AuditJournal.SEGMENT_BYTES - 1));
        try (AuditStore store = new AuditStore(new AuditJournal(directory), MAX_BYTES, lines -> {
            reads.acquire();
            collect(lines);
        })) {
            for (int i = 0; i < 3; i++) {
                store.append(megabyte, true).join();
            }
            assertThatThrownBy(store.append(line("refused"), true)::join).hasMessageContaining("not being read");
            store.append(line("result"), false).join();

            reads.release(100);
            for (int i = 0; i < 5; i++) {
                int expected = 4 + i;
                eventually(() -> delivered.size() == expected);
                store.append(megabyte, true).join();
            }
        }

        assertThat(delivered).hasSize(9).contains("result");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(
                    files.filter(file -> file.toString().endsWith(".jsonl")).mapToLong(file -> file.toFile().length())
                            .sum())
                    .isLessThanOrEqualTo(MAX_BYTES);
        }
    }

    private void collect(String lines) {
        delivered.addAll(lines.lines().toList());
    }

    private static byte[] line(String text) {
        return (text + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
