package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The limits of the structures behind the audit listing, the event feeds and the list of unfinished transactions. */
class QueryIndexesTest {

    private static final AuditQuery ALL_LINES = new AuditQuery("", "", null, 0, 0, AuditPosition.parse(""), 100);

    private final Core core = new Core();
    private final ForgetfulStore store = new ForgetfulStore();

    @Test
    void fullAuditIndexKeepsTheNewestLinesAndSaysSo() throws Exception {
        AuditIndex index = new AuditIndex(700);
        for (String gid : List.of("a", "b", "c")) {
            begin(gid);
            List<Finished> finished = settle(gid);
            store.archive(finished);
            finished.forEach(index::add);
        }
        AuditPage page = index.list(store, ALL_LINES, List.of());
        assertThat(page.lines()).extracting(AuditPage.Line::gid).containsExactly("c", "b");
        assertThat(page.truncated()).isTrue();

        store.expire(State.SETTLED_BY_HAND, Long.MAX_VALUE, 2, 10);
        assertThat(index.list(store, ALL_LINES, List.of()).lines()).extracting(AuditPage.Line::gid)
                .containsExactly("c");
    }

    @Test
    void slowReaderLosesOnlyItsOwnChanges() {
        ChangeFeeds feeds = new ChangeFeeds();
        ChangeFeed all = open(feeds, "").join();
        ChangeFeed acme = open(feeds, "acme:").join();
        Transaction quiet = begin("acme:1");
        Transaction busy = begin("zeta:1");
        feeds.publish(List.of(quiet));
        feeds.publish(Collections.nCopies(10_000, busy));

        assertThat(all.poll(10)).isEqualTo(new ChangeFeed.Batch(List.of(busy), true));
        assertThat(acme.poll(10)).isEqualTo(new ChangeFeed.Batch(List.of(quiet), false));
    }

    @Test
    void tenantCannotTakeAllFeeds() {
        ChangeFeeds feeds = new ChangeFeeds();
        List<ChangeFeed> open = Stream.generate(() -> open(feeds, "acme:").join()).limit(32).toList();
        assertThat(open(feeds, "acme:")).isCompletedExceptionally();
        assertThat(open(feeds, "zeta:")).isCompleted();

        open.getFirst().close();
        assertThat(open(feeds, "acme:")).isCompleted();
    }

    @Test
    void unfinishedIndexFollowsTheCore() {
        UnfinishedIndex index = new UnfinishedIndex();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            expected.add(begin("g" + i).gid());
            if (i % 4 != 0) {
                settle(expected.remove(i % expected.size()));
            }
            List<String> visited = new ArrayList<>();
            index.visit(core, Long.MAX_VALUE, true, (ordinal, transaction) -> visited.add(transaction.gid()));
            assertThat(visited).isEqualTo(expected.reversed());
        }
    }

    private static CompletableFuture<ChangeFeed> open(ChangeFeeds feeds, String prefix) {
        CompletableFuture<ChangeFeed> opened = new CompletableFuture<>();
        feeds.open(prefix, opened);
        return opened;
    }

    private Transaction begin(String gid) {
        return step(new Command.Begin(gid, Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE,
                List.of())).changed().getFirst();
    }

    private List<Finished> settle(String gid) {
        return step(new Command.Operate(gid, Command.OperatorAction.SETTLE, "ann", "test")).finished();
    }

    private Outcome step(Command command) {
        return core.step(new Entry(core.sequence() + 1, 0, core.sequence() + 1, List.of(command)));
    }
}
