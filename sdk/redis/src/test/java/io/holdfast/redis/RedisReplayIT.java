package io.holdfast.redis;

import static io.holdfast.api.Operation.ACTION;
import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.COMPENSATE;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.fence.Fence;
import io.holdfast.redis.Shelf.Wish;
import io.holdfast.redis.internal.Change;
import io.holdfast.testkit.component.RedisServer;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log and a Redis that disagree: whichever is newer, no change is lost and none counts twice. */
class RedisReplayIT {
    private static final String TEA = "holdfast:{tea}";

    @TempDir
    private Path temporary;
    private RedisServer server;
    private RedisClient client;
    private final List<Instance> instances = new ArrayList<>();

    private record Instance(RedisFence fence, Shelf shelf) {
        void done(String gid, Operation operation, long pieces) {
            assertThat(shelf.deliverUntilDone(gid, "01", operation, new Wish("tea", pieces)))
                    .as("%s of %s", operation, gid).isInstanceOf(Answer.Done.class);
        }

        void stop() {
            shelf.close();
            fence.close();
        }
    }

    @BeforeEach
    void open() throws Exception {
        RedisServer.require();
        server = RedisServer.start();
        client = RedisClient.create("redis://127.0.0.1:" + server.port());
    }

    @AfterEach
    void close() {
        instances.forEach(Instance::stop);
        client.shutdown();
        server.close();
    }

    private Instance start(@Nullable String folder) {
        RedisFence fence = new RedisFence(client, folder == null ? null : temporary.resolve(folder));
        Instance instance = new Instance(fence, Shelf.of(fence));
        instances.add(instance);
        fence.load("tea", 100, 1);
        return instance;
    }

    private void copy(String from, String to) throws IOException {
        Path target = Files.createDirectory(temporary.resolve(to));
        try (Stream<Path> files = Files.list(temporary.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(temporary.resolve(from).relativize(file)));
            }
        }
    }

    private String amounts() throws Exception {
        return server.command("HMGET", TEA, "free", "held").replace('\n', ' ');
    }

    @Test
    void repeatedActionsAndCompensationsCountOnce() throws Exception {
        Instance first = start("log");
        // Without a fence every delivery reaches the method.
        try (Shelf repeating = Shelf.of(first.fence, Fence.none())) {
            for (int i = 0; i < 3; i++) {
                Instance unfenced = new Instance(first.fence, repeating);
                unfenced.done("paid", ACTION, 60);
                unfenced.done("refunded", i == 0 ? ACTION : COMPENSATE, 30);
            }
            assertThat(repeating.deliver("paid", ACTION, new Wish("tea", 5))).asString()
                    .contains("has already confirmed 60");
        }
        first.stop();
        server.restart();
        start("log");
        assertThat(amounts()).isEqualTo("40 0");
    }

    @Test
    void aRestoredFolderDoesNotOverwriteRedis() throws Exception {
        Instance first = start("log");
        first.done("open", TRY, 5);
        copy("log", "backup");
        first.done("open", CONFIRM, 5);
        first.done("paid", ACTION, 20);
        first.stop();

        Instance restored = start("backup");
        assertThat(amounts()).isEqualTo("75 0");
        server.restart();
        restored.done("paid", COMPENSATE, 20);
        assertThat(amounts()).isEqualTo("95 0");
    }

    @Test
    void aRedisThatFellBackToASnapshotIsRestoredWithoutACall() throws Exception {
        Instance instance = start("log");
        instance.done("open", TRY, 5);
        server.command("SAVE");
        instance.done("open", CANCEL, 5);
        instance.done("paid", ACTION, 20);
        server.restart();
        Eventually.holds("the log is replayed", () -> amounts().equals("80 0"));
    }

    @Test
    void changesOnTopOfAnOutdatedLogAreMergedWithTheNewerOne() throws Exception {
        Instance old = start("old");
        old.done("a", ACTION, 1);
        old.done("finished", TRY, 2);
        old.stop();
        Instance next = start("next");
        next.done("finished", CONFIRM, 2);
        next.done("b", ACTION, 4);
        next.done("open", TRY, 8);
        next.stop();
        server.restart();

        old = start("old");
        old.done("c", ACTION, 16);
        old.done("other", TRY, 32);
        old.stop();
        next = start("next");
        assertThat(amounts()).isEqualTo("37 40");
        next.done("other", CANCEL, 32);
        next.done("open", CONFIRM, 8);
        next.stop();
        start("old");
        assertThat(amounts()).isEqualTo("69 0");
    }

    @Test
    void aLogThatIsKnownToBeOutdatedRestoresNothing() throws Exception {
        Instance old = start("old");
        Instance next = start("next");
        next.done("paid", ACTION, 20);
        assertThat(old.shelf.deliver("late", TRY, new Wish("tea", 1))).asString().contains("has taken over");
        old.stop();
        next.stop();
        server.restart();

        assertThatThrownBy(() -> start("old")).hasMessageContaining("newer log");
        assertThat(server.command("EXISTS", TEA)).isEqualTo("0");
        start("next");
        assertThat(amounts()).isEqualTo("80 0");
    }

    @Test
    void eachTakeoverCopiesTheBranchesThatThePreviousInstanceHasRunSince() throws Exception {
        Instance old = start("old");
        old.fence.load("milk", 100, 1);
        Instance next = start("next");
        assertThat(old.shelf.deliverUntilDone("g1", "01", ACTION, new Wish("milk", 30)))
                .isInstanceOf(Answer.Done.class);
        old.stop();
        next.fence.load("milk", 100, 1);
        server.command("FLUSHALL");

        assertThat(next.shelf.deliverUntilDone("g1", "01", COMPENSATE, new Wish("milk", 30)))
                .isInstanceOf(Answer.Done.class);
        assertThat(server.command("HGET", "holdfast:{milk}", "free")).isEqualTo("100");
    }

    @Test
    void aSupersededInstanceDoesNotTakeALostBranchForAnEmptyOne() throws Exception {
        Instance old = start("old");
        Instance next = start("next");
        assertThat(old.shelf.deliver("g0", TRY, new Wish("tea", 1))).isInstanceOf(Answer.Failed.class);
        next.done("g1", TRY, 30);
        next.stop();
        server.command("FLUSHALL");

        assertThat(old.shelf.deliver("g1", CANCEL, new Wish("tea", 30))).asString().contains("has taken over");
        start("next").done("g1", CANCEL, 30);
        assertThat(amounts()).isEqualTo("100 0");
    }

    @Test
    void aLogDoesNotOverwriteWhatAnInstanceWithoutOneHasChanged() throws Exception {
        start("log").stop();
        Instance plain = start(null);
        plain.done("paid", ACTION, 20);
        plain.stop();
        Instance logged = start("log");
        server.restart();
        logged.done("more", ACTION, 1);
        assertThat(amounts()).isEqualTo("79 0");
    }

    @Test
    void aChangeWhoseResponseCameTooLateIsLogged() throws Exception {
        Instance instance = start("log");
        try (Shelf unfenced = Shelf.of(instance.fence, Fence.none())) {
            instance.done("first", TRY, 1);
            server.command("CLIENT", "PAUSE", "60000", "WRITE");
            assertThat(unfenced.deliver("late", "01", TRY, new Wish("tea", 5), Duration.ofMillis(200)))
                    .isInstanceOf(Answer.Failed.class);
            server.command("CLIENT", "UNPAUSE");
            instance.done("paid", ACTION, 20);
            assertThat(amounts()).isEqualTo("74 6");
            server.restart();
            new Instance(instance.fence, unfenced).done("late", CANCEL, 5);
        }
        assertThat(amounts()).isEqualTo("79 1");
    }

    @Test
    void aCompensationFindsItsActionAfterAFlush() throws Exception {
        Instance instance = start("log");
        instance.done("paid", ACTION, 20);
        server.command("FLUSHALL");
        instance.done("paid", COMPENSATE, 20);
        assertThat(amounts()).isEqualTo("100 0");
    }

    @Test
    void theRestoreOfAnotherServiceDoesNotHideAFlush() throws Exception {
        Instance instance = start("log");
        instance.done("paid", ACTION, 20);
        String id = instance.fence().id();
        server.command("EVAL", "redis.call('flushall'); return redis.call('set', 'holdfast:id', ARGV[1])", "0", id);
        instance.done("paid", COMPENSATE, 20);
        assertThat(amounts()).isEqualTo("100 0");
    }

    @Test
    void aTryRunsThreeScriptsHoweverLongTheLogIs() throws Exception {
        Instance instance = start("log");
        for (int i = 0; i < 20; i++) {
            instance.done("g" + i, ACTION, 1);
        }
        server.command("CONFIG", "RESETSTAT");
        instance.done("counted", TRY, 1);
        assertThat(server.command("INFO", "commandstats")).contains("cmdstat_evalsha:calls=3,")
                .doesNotContain("cmdstat_eval:");
        assertThat(Integer.parseInt(server.command("HLEN", TEA + ":journal"))).isLessThan(10);
    }

    /** The lines of the first release for an action that ran twice, a refund that was sent twice, and an open hold. */
    private void writeLegacyLog() throws IOException {
        Path file = Files.createDirectory(temporary.resolve("legacy")).resolve("changes-000000000001");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (String line : List.of("ID log - 00ff00ff00ff00ff", "LOAD tea 1 100", "HOLD tea a 60", "HELD tea a 60",
                    "CONFIRM tea a 60", "HOLD tea a 60", "HELD tea a 60", "CONFIRM tea a 60", "HOLD tea b 7",
                    "HELD tea b 7", "CONFIRM tea b 7", "GIVE_BACK tea b 7", "GIVE_BACK tea b 7", "HOLD tea c 5",
                    "HELD tea c 5", "BRANCH open 01 tried")) {
                String[] fields = line.replace("-", "").split(" ", -1);
                out.write(new Change(Change.Kind.valueOf(fields[0]), fields[1], fields[2], fields[3]).line());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 35 5", "free 100 held 0, 35 5", "free 25 held 5 c 5, 25 5"})
    void aLogOfTheFirstReleaseIsUsedUnlessRedisIsNewer(String stored, String expected) throws Exception {
        writeLegacyLog();
        if (!stored.isEmpty()) {
            server.command(("HSET " + TEA + " version 1 log 00ff00ff00ff00ff " + stored).split(" ", -1));
        }
        start("legacy").stop();
        assertThat(amounts()).isEqualTo(expected);
        server.restart();
        start("legacy");
        assertThat(amounts()).isEqualTo(expected);
        assertThat(server.command("MGET", TEA + ":a", TEA + ":b")).isEqualTo("60\nreleased");
        assertThat(server.command("HGET", "holdfast:branch:open:01", "state")).isEqualTo("tried");
    }

    @Test
    void whatAnEarlierReleaseHasWrittenAfterADowngradeIsNeverOverwritten() throws Exception {
        String earlier = "HSET " + TEA + " version 1 log 00ff00ff00ff00ff held 0 free ";
        server.command((earlier + 98).split(" ", -1));
        Instance upgraded = start("log");
        upgraded.done("sale", ACTION, 1);
        upgraded.stop();
        server.restart();
        server.command((earlier + 90).split(" ", -1));
        assertThatThrownBy(() -> start("log")).hasStackTraceContaining("unknown which state is newer");
        assertThat(amounts()).isEqualTo("90 0");
    }

    @Test
    void aBackupThatIsOlderThanTheListedWritersCountsNothingTwice() throws Exception {
        for (int i = 0; i < 20; i++) {
            Instance instance = start("log");
            instance.done("g" + i, ACTION, 1);
            instance.stop();
            if (i == 1) {
                copy("log", "backup");
            }
        }
        server.restart();
        Instance restored = start("backup");
        restored.done("late", ACTION, 30);
        restored.stop();
        start("log");
        assertThat(amounts()).isEqualTo("50 0");
    }
}
