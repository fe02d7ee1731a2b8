package io.holdfast.cli.tx;

import static io.holdfast.node.testing.SeataCommands.DATABASE;
import static io.holdfast.node.testing.SeataCommands.FOREIGN_WRITE;
import static io.holdfast.node.testing.SeataCommands.at;
import static io.holdfast.node.testing.SeataCommands.begin;
import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.core.Command;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.SeataCommands;
import io.holdfast.node.testing.TestServer;
import io.holdfast.seata.translation.Incident;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands for row locks and blocked rollbacks, against a real engine. */
@Timeout(120)
class BlockedRollbackTest {

    private static final Incident RETRIED_WRITE = new Incident("RETRIED_WRITE");

    private final AtomicBoolean isRestored = new AtomicBoolean();
    private final AtomicBoolean isSuspended = new AtomicBoolean();
    private RunningEngine engine;
    private TestServer server;
    private TxRun tx;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()))),
                (call, whenDone) -> whenDone.accept(resultOf(call)));
        server = TestServer.starting(null);
        server.server.seataStatus().start(() -> CompletableFuture.completedFuture(isSuspended.get()));
        server.server.serve(engine.coordinator(), registry -> {
        });
        tx = new TxRun("--server", server.server.url());
    }

    private Result resultOf(Call call) {
        if (Character.isLetter(call.branchId().charAt(0))) {
            return new Result.Unknown(Trouble.UNEXPECTED_ANSWER, new Incident(call.branchId()).advice());
        }
        return isRestored.get() ? new Result.Success(false) : new Result.Failure(FOREIGN_WRITE);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        engine.close();
    }

    @Test
    void incidentIsListedWithoutADecision() {
        submit(SeataCommands.incident("doubt", RETRIED_WRITE));

        assertThat(run(0, "list")).contains("awaits a review", "an operator").doesNotContain("cancel");
        assertThat(run(0, "show doubt")).contains("Incident RETRIED_WRITE of " + DATABASE, "from shop")
                .doesNotContain("NEXT CALL", "Affected");
    }

    @Test
    void listSelectsOrOmitsIncidents() {
        submit(SeataCommands.incident("doubt", RETRIED_WRITE), begin("order"));

        assertThat(run(0, "list --incidents")).contains("doubt").doesNotContain("order");
        assertThat(run(0, "list --incidents=false")).contains("order").doesNotContain("doubt");
    }

    @Test
    void oneCommandSettlesAnyNumberOfIncidentsAndNothingElse() {
        int count = Integer.getInteger("holdfast.incidents", 2_001);
        for (int from = 0; from < count; from += Batch.MAX_AT_ONCE) {
            IntStream.range(from, Math.min(from + Batch.MAX_AT_ONCE, count))
                    .mapToObj(i -> engine.coordinator().submit(SeataCommands.incident("doubt-" + i, RETRIED_WRITE)))
                    .toList().forEach(CompletableFuture::join);
        }
        submit(SeataCommands.incident("restore", Incident.RESTORED_BACKUP), begin("order"));

        assertThat(run(2, "settle --incidents --reason reviewed")).contains("add --confirm-count " + count);
        assertThat(run(0, "settle --incidents --reason reviewed --confirm-count " + count))
                .contains(count + " settled", "Review each one separately: restore")
                .doesNotContain("cancel", "RETRIED_WRITE");

        assertThat(run(0, "list")).contains("restore", "order").doesNotContain("doubt");
        assertThat(run(0, "show doubt-0")).contains("Incident RETRIED_WRITE", "reviewed");
    }

    @Test
    void storedRefusalIsNotShownAsAnAtBranch() {
        submit(begin("order"), SeataCommands.xa("order", "1"), SeataCommands.refusal("order", "2"));

        assertThat(run(0, "show order")).contains("(xa)", "2: a refusal, for shop");
        submit(new Command.Conclude("order", Decision.CANCEL));
        assertThat(run(0, "show order")).contains("0 of 1 rolled back");
    }

    @Test
    void typeIsTheSameInListFilterAndDetailsEvenAfterTheEnd() {
        isRestored.set(true);
        submit(begin("mixed"), SeataCommands.xa("mixed", "1"), at("mixed", "2", "stock:1"), begin("plain"),
                at("plain", "1", "stock:2"), begin("empty"));
        assertThat(run(0, "pause --type xa --dry-run")).containsPattern("mixed .* at\\+xa").doesNotContain("plain");
        submit(new Command.Conclude("mixed", Decision.CONFIRM));
        eventually(() -> !run(0, "list").contains("mixed"));

        assertThat(run(0, "list --all")).containsPattern("mixed +at\\+xa ").containsPattern("plain +at ")
                .containsPattern("empty +- ").doesNotContain("tcc");
        assertThat(run(0, "show mixed")).contains("Transaction mixed (at+xa)");
        assertThat(run(0, "list --all --type at")).contains("mixed", "plain").doesNotContain("empty");
        assertThat(run(0, "list --all --type xa")).contains("mixed").doesNotContain("plain");
        assertThat(run(0, "list --all --type tcc")).contains("No transaction matches");
        assertThat(run(0, "list --all --type xa --json").replaceAll("\\s", ""))
                .contains("\"mode\":\"tcc\",\"kind\":\"tcc\"", "\"resourceTypes\":[\"at\",\"xa\"]");
    }

    @Test
    void suspensionReplacesTheAdviceToRetry() {
        block("a", "stock:1");
        assertThat(run(0, "show a")).contains("tx retry a").doesNotContain("suspended after a restore");

        isSuspended.set(true);
        assertThat(run(0, "show a")).contains("suspended after a restore", "tx list --incidents")
                .doesNotContain("tx retry a");
    }

    @Test
    void operatorFindsTheLocksAndRetriesOrSettles() {
        block("a", "stock:1");
        block("b", "orders:\u001b[2J");
        submit(begin("open"), at("open", "1", "stock:3"), begin("waiter"), at("waiter", "1", "stock:3"));

        assertThat(locks()).contains("Locked rows: 3, waiting requests: 1").doesNotContain("\u001b")
                .containsPattern("db:3306/shop +stock +1 +a +1 +shop .* rollback blocked")
                .containsPattern("waiter +shop +open +stock:3");
        assertThat(locks("--table", "stock", "--limit", "1")).contains("incomplete").doesNotContain("orders");
        assertThat(locks("--gid", "none")).contains("No lock matches");
        assertThat(engine.figures().join().transactions().lockedRows()).isEqualTo(3);
        assertThat(engine.figures().join().transactions().waitingLockRequests()).isOne();
        assertThat(run(0, "list --needs-attention")).contains("an operator: a write outside");
        assertThat(run(0, "overview")).contains("repair");
        assertThat(run(0, "show a"))
                .contains("(at)", "AT " + DATABASE, "locks stock:1", "tx retry a", "after image",
                        "holdfast locks --gid=a")
                .doesNotContain("participant is fixed");

        run(1, "cancel a --reason r");
        assertThat(run(0, "pause a --reason r")).contains("releases no row locks");
        assertThat(run(0, "resume a --wait 0")).contains("is blocked");
        run(0, "retry a --wait 0");
        awaitBlocked("a");
        isRestored.set(true);
        assertThat(run(0, "retry a")).contains("all branches were rolled back");
        assertThat(run(0, "settle b --reason r --confirm b")).contains("releases the row locks",
                "were not rolled back");
        assertThat(locks()).contains("Locked rows: 1,");
    }

    private void block(String gid, String row) {
        submit(begin(gid), at(gid, "1", row), new Command.Conclude(gid, Decision.CANCEL));
        awaitBlocked(gid);
    }

    private void awaitBlocked(String gid) {
        eventually(() -> Objects.requireNonNull(engine.coordinator().peek(gid).join()).isBlocked());
    }

    private void submit(Command... commands) {
        for (Command command : commands) {
            engine.coordinator().submit(command).join();
        }
    }

    private String run(int exitCode, String command) {
        assertThat(tx.run(command.split(" ", -1))).as("%s: %s%s", command, tx.out(), tx.err()).isEqualTo(exitCode);
        return tx.out() + tx.err();
    }

    private String locks(String... options) {
        StringWriter out = new StringWriter();
        assertThat(new CommandLine(new LocksCommand()).setOut(new PrintWriter(out)).execute(
                Stream.concat(Stream.of("--server", server.server.url()), Stream.of(options)).toArray(String[]::new)))
                .isZero();
        return out.toString();
    }
}
