package io.holdfast.tests.generated;

import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Runs programs concurrently, waits until everything has finished, and compares the databases with the model. */
final class Rounds {

    private static final Duration LEFTOVER_LIMIT = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 50;

    private final Deployment deployment;
    /** Transactions that were reported as unfinished, with the reason. Later rounds do not wait for them. */
    private final Map<String, String> abandoned = new HashMap<>();
    private int transactions;

    Rounds(Deployment deployment) {
        this.deployment = deployment;
    }

    /** How many global transactions the programs have begun, nested ones included. */
    int transactions() {
        return transactions;
    }

    /**
     * Returns at most one mismatch for each program.
     *
     * @param patience how long no transaction may finish before those that are left count as unfinished
     */
    List<Mismatch> run(List<Program> programs, int concurrency, Duration patience) throws Exception {
        if (programs.isEmpty()) {
            return List.of();
        }
        List<Run> runs = programs.stream().map(Run::open).toList();
        try {
            execute(runs, concurrency);
            do {
                awaitIdle(patience);
            } while (runs.stream().filter(Run::deliverLateRequests).count() > 0);
            return verify(runs);
        } finally {
            runs.forEach(Run::close);
        }
    }

    private void execute(List<Run> runs, int concurrency) throws InterruptedException, ExecutionException {
        List<Callable<Boolean>> requests = runs.stream().<Callable<Boolean>>map(run -> () -> {
            new Caller(deployment, deployment.application(run.program().caller()), run).runRoot();
            run.gids().forEach(deployment.coordinator()::awaitFinished);
            return run.deliverLateRequests();
        }).toList();
        try (ExecutorService callers = Executors.newFixedThreadPool(concurrency)) {
            for (Future<Boolean> request : callers.invokeAll(requests)) {
                request.get();
            }
        }
    }

    /** Abandons the transactions that do not finish. */
    private void awaitIdle(Duration patience) throws InterruptedException {
        Map<String, String> unfinished = Map.of();
        long progressNanos = System.nanoTime();
        while (System.nanoTime() - progressNanos < patience.toNanos()) {
            deployment.awaitRestart();
            try {
                // A request that the coordinator has given up can still begin a transaction.
                boolean wasIdle = FaultyNetwork.isIdle();
                Map<String, String> now = deployment.coordinator().unfinished();
                now.keySet().removeAll(abandoned.keySet());
                if (now.isEmpty() && wasIdle && FaultyNetwork.isIdle() && unfinished.isEmpty()) {
                    return;
                }
                if (!now.keySet().equals(unfinished.keySet())) {
                    progressNanos = System.nanoTime();
                }
                unfinished = now;
            } catch (IOException expected) {
                // The server is restarting.
            }
            Eventually.pass(POLL_MILLIS);
        }
        abandoned.putAll(unfinished);
    }

    private List<Mismatch> verify(List<Run> runs) throws SQLException {
        Databases databases = deployment.databases();
        Ledger.Contents ledger = Ledger.read(databases, runs.getFirst().id());
        List<Mismatch> mismatches = new ArrayList<>();
        for (Run run : runs) {
            transactions += run.gids().size();
            run.gids().stream().filter(abandoned::containsKey).findFirst()
                    .map(gid -> new Mismatch(run.program(), Mismatch.Type.UNFINISHED,
                            gid + " " + abandoned.get(gid) + "; last error: " + run.lastError()))
                    .or(() -> Model.check(run, databases.dbms(), ledger, deployment.coordinator()::decision))
                    .ifPresent(mismatches::add);
        }
        return mismatches;
    }

    /** What is left that belongs to no account: unfinished global transactions, and prepared or open database transactions. */
    List<String> leftovers() throws SQLException {
        long giveUpNanos = System.nanoTime() + LEFTOVER_LIMIT.toNanos();
        List<String> left = deployment.databases().leftovers();
        while (!left.isEmpty() && System.nanoTime() - giveUpNanos < 0) {
            // InnoDB refreshes its list of transactions only if nobody has read it for 100 ms.
            Eventually.pass(4 * POLL_MILLIS);
            left = deployment.databases().leftovers();
        }
        Stream<String> unfinished = abandoned.entrySet().stream().map(entry -> "unfinished: " + entry);
        return Stream.concat(unfinished, left.stream()).toList();
    }
}
