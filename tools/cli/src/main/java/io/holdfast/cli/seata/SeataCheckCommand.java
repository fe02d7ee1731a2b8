package io.holdfast.cli.seata;

import io.holdfast.api.internal.Durations;
import io.holdfast.cli.client.BaseCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.cli.seata.Finding.Status;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast seata check}. Read-only. */
@Command(name = "check", description = {
        "Checks whether Seata's clients can switch to the other coordinator.",
        "That requires an old coordinator that has finished all transactions and has stopped. Changes nothing."}, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
                "0:safe to switch; with --before-stop, nothing is unfinished",
                "1:not safe: something is unfinished, or an old server is running",
                "2:invalid usage",
                "3:unknown: a table, database or server could not be examined"})
final class SeataCheckCommand extends BaseCommand {

    private static final String STORE_PASSWORD_VARIABLE = "HOLDFAST_SEATA_STORE_PASSWORD";
    /** Short, because the application is paused meanwhile. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_WAIT = Duration.ofDays(1);

    enum Target {
        HOLDFAST, SEATA
    }

    /** One step of a round. */
    private interface Check {
        List<Finding> run() throws InterruptedException;
    }

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--to", required = true, paramLabel = "COORDINATOR", description = "The new coordinator: holdfast, or seata for a rollback, which also queries --server.")
    private Target target = Target.HOLDFAST;

    @Mixin
    private BusinessDatabases databases = new BusinessDatabases();

    @Option(names = "--seata-store", paramLabel = "JDBC_URL", description = "The database of a Seata server with store.mode=db. Reads the password from "
            + STORE_PASSWORD_VARIABLE + ".")
    private @Nullable String storeUrl;

    @Option(names = "--seata-tables", paramLabel = "NAMES", description = "The tables in --seata-store (default: global_table,branch_table,lock_table).")
    private @Nullable String storeTables;

    @Option(names = "--old-server", paramLabel = "HOST:PORT", description = "An address at which the clients have reached the old coordinator. It must refuse connections. Repeatable.")
    private List<String> oldServers = new ArrayList<>();

    @Option(names = "--before-stop", description = "Checks only that nothing is unfinished, while the old coordinator is still running.")
    private boolean beforeStop;

    @Option(names = "--wait", paramLabel = "DURATION", description = "Repeats the check for up to this time while the result is \"not safe\".")
    private String waitText = "0s";

    @Override
    public Integer call() throws InterruptedException {
        List<Check> checks;
        long deadlineNanos;
        try {
            checks = plan();
            deadlineNanos = System.nanoTime() + Durations.parse("--wait", waitText, Duration.ZERO, MAX_WAIT).toNanos();
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        List<Finding> findings = run(checks);
        if (mustWait(findings, deadlineNanos)) {
            err().println("Waiting for up to " + waitText + ".");
        }
        while (mustWait(findings, deadlineNanos)) {
            Thread.sleep(POLL_INTERVAL);
            findings = run(checks);
        }
        return report(findings.stream().distinct().toList(), out());
    }

    /** The servers come first: what is read after they have stopped cannot be outdated by a new branch. */
    private List<Check> plan() {
        requireComplete();
        List<Check> checks = new ArrayList<>();
        for (String address : oldServers) {
            OldServer old = OldServer.parse(address);
            checks.add(() -> List.of(beforeStop ? old.checkRunning() : old.checkStopped()));
        }
        if (target == Target.SEATA) {
            checks.add(this::checkHoldfast);
        }
        if (storeUrl != null) {
            DatabaseUrl url = new DatabaseUrl("--seata-store", STORE_PASSWORD_VARIABLE, storeUrl);
            List<XidTable> tables = XidTable
                    .ofServer(Objects.requireNonNullElse(storeTables, "global_table,branch_table,lock_table"));
            checks.add(() -> Inspection.run(url, database -> checkStore(database, tables)));
        }
        checks.add(databases::checkBranches);
        return checks;
    }

    private static List<Finding> checkStore(Database database, List<XidTable> tables) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (XidTable table : tables) {
            findings.addAll(table.check(database));
        }
        return findings;
    }

    private void requireComplete() {
        databases.validate();
        if (oldServers.isEmpty() && !beforeStop) {
            throw new IllegalArgumentException(
                    "name every node of the old coordinator with --old-server, or use --before-stop");
        }
        if (storeTables != null && storeUrl == null) {
            throw new IllegalArgumentException("--seata-tables requires --seata-store JDBC_URL");
        }
    }

    private List<Finding> checkHoldfast() throws InterruptedException {
        try (ServerClient client = server.open()) {
            HoldfastCluster holdfast = new HoldfastCluster(client);
            List<Finding> findings = new ArrayList<>(
                    beforeStop ? List.of() : holdfast.checkStopped(oldServers.stream().distinct().count()));
            findings.add(holdfast.checkTransactions());
            return findings;
        } catch (ClientException e) {
            return List.of(new Finding(Status.ERROR, "Holdfast: " + e.getMessage()));
        }
    }

    private static List<Finding> run(List<Check> checks) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        for (Check check : checks) {
            findings.addAll(check.run());
        }
        return findings;
    }

    /** An error ends the wait: it rarely goes away, and the application is paused. */
    private static boolean mustWait(List<Finding> findings, long deadlineNanos) {
        return Finding.worst(findings) == Status.BLOCKED && System.nanoTime() - deadlineNanos < 0;
    }

    private int report(List<Finding> findings, PrintWriter out) {
        findings.forEach(finding -> out.println(finding.line()));
        boolean seesAllModes = target == Target.SEATA || storeUrl != null;
        if (!seesAllModes) {
            out.println(new Finding(Status.NOTE,
                    "Unfenced TCC and Saga actions were not checked, nor state machines outside these databases'"
                            + " seata_state_machine_inst. Add --seata-store, or look in Seata's console")
                    .line());
        }
        Status worst = Finding.worst(findings);
        if (worst == Status.ERROR) {
            out.println("Unknown: the check is incomplete. Do not switch.");
            return worst.exitCode();
        }
        if (worst == Status.BLOCKED) {
            out.println("Not safe. Do not switch.");
            return worst.exitCode();
        }
        String scope = seesAllModes ? "" : " AT and XA";
        out.println(beforeStop
                ? "No unfinished" + scope + " transactions. Stop the old coordinator, then check without --before-stop."
                : "Safe to switch" + scope + " to " + (target == Target.SEATA ? "Seata." : "Holdfast."));
        return ExitCode.OK;
    }
}
