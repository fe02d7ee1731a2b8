package io.holdfast.admin.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.core.Healing;
import io.holdfast.engine.EngineFigures;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WatchTest {

    private static final Logger LOG = (Logger) LoggerFactory.getLogger(Watch.class);

    private final ListAppender<ILoggingEvent> said = new ListAppender<>();
    private long nowNanos = 1;
    private long storeFreeBytes = 1_000;
    private int unfinished;
    private List<String> unreachable = List.of();
    private long refused;
    private long crowded;
    private boolean leads = true;
    private boolean hasLeader = true;
    private long silentMillis = 50;
    private final Watch watch = new Watch(new Watch.Sources(() -> CompletableFuture.completedFuture(figures()),
            () -> refused, () -> crowded, () -> leads, () -> hasLeader, () -> Map.of("n2", silentMillis)));

    @BeforeEach
    void listen() {
        said.start();
        LOG.addAppender(said);
        LOG.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        LOG.detachAppender(said);
        LOG.setLevel(null);
    }

    @Test
    void aBoundIsToldWhenItIsReachedAndWhenThatIsOverWithWhatWasRefused() throws Exception {
        look(2);
        assertThat(said.list).as("while all is well").isEmpty();

        storeFreeBytes = 99;
        refused = 3;
        look(30);
        refused = 20;
        look(30);
        assertThat(lines()).singleElement().asString()
                .startsWith("WARN this node rejects new transactions: the data disk")
                .contains("freeBytes=99", "reservedBytes=100", "refused=3");

        storeFreeBytes = 1_000;
        look(2);
        look(20);
        assertThat(lines()).hasSize(2).last().asString().startsWith("INFO this node accepts new transactions again")
                .contains("refused=20", "seconds=30");
    }

    @Test
    void aLongIncidentIsRecalledNowAndThenAndOneThatComesAndGoesIsOne() throws Exception {
        unfinished = 10;
        for (int i = 0; i < 20; i++) {
            look(60);
        }
        assertThat(lines()).hasSize(2).last().asString().startsWith("WARN still: this node rejects new transactions")
                .contains("value=10", "limit=10");

        for (int i = 0; i < 10; i++) {
            unfinished = i % 2 == 0 ? 9 : 10;
            look(2);
        }
        assertThat(lines()).hasSize(2);
    }

    @Test
    void participantsAndNodesThatAreGoneAreNamedOnceAndSoIsTheirReturn() throws Exception {
        unreachable = List.of("10.0.0.7:8080", "shop:80");
        silentMillis = 60_000;
        hasLeader = false;
        look(2);
        look(2);
        assertThat(lines()).containsExactlyInAnyOrder("WARN the cluster has no leader: requests are delayed or fail {}",
                "WARN a cluster node is unreachable {member=n2}",
                "WARN a participant is unreachable: its calls are deferred {participant=10.0.0.7:8080}",
                "WARN a participant is unreachable: its calls are deferred {participant=shop:80}");

        unreachable = List.of("shop:80");
        silentMillis = 10;
        hasLeader = true;
        look(20);
        assertThat(lines().subList(4, 7)).allMatch(line -> line.startsWith("INFO"))
                .anyMatch(line -> line.contains("10.0.0.7:8080")).anyMatch(line -> line.contains("n2"))
                .noneMatch(line -> line.contains("shop"));
    }

    @Test
    void whoFollowsLeavesTheTransactionsToWhoLeadsButNotItsOwnDisk() throws Exception {
        leads = false;
        unfinished = 10;
        look(2);
        assertThat(lines()).isEmpty();
        storeFreeBytes = 0;
        look(2);
        assertThat(lines()).singleElement().asString().contains("the data disk");
    }

    @Test
    void tooManyConnectionsAreToldOnce() throws Exception {
        for (int i = 0; i < 5; i++) {
            crowded += 100;
            look(2);
        }
        assertThat(lines()).singleElement().asString().startsWith("WARN connection limit reached");
    }

    @Test
    void refusalsForAnotherReasonAreToldToo() throws Exception {
        look(2);
        refused = 7;
        look(2);
        assertThat(lines())
                .containsExactly(
                        "WARN requests are being rejected with status 429: see the responses for the reason {refused=7}");
    }

    /** After so many seconds. */
    private void look(long seconds) throws InterruptedException {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        watch.look(nowNanos);
    }

    private List<String> lines() {
        return said.list.stream().map(event -> event.getLevel() + " " + event.getMessage() + " " + pairs(event))
                .toList();
    }

    private static String pairs(ILoggingEvent event) {
        return event.getKeyValuePairs() == null
                ? "{}"
                : "{" + String.join(", ", event.getKeyValuePairs().stream().map(pair -> pair.key + "=" + pair.value)
                        .toList()) + "}";
    }

    private EngineFigures figures() {
        return new EngineFigures(new EngineFigures.Transactions(unfinished, 10, 0, 0, 0, 0, 0, 0, 1_000, 0, 0, 0),
                new EngineFigures.Storage(1, 0, 1_000, 100, 0, storeFreeBytes, 100, 0, 0, 0, 0),
                new EngineFigures.Calls(0, 0, 0, unreachable.size(), 0, 0, unreachable, Map.of()), Healing.NONE);
    }
}
