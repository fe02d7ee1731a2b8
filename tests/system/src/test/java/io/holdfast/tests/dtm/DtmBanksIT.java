package io.holdfast.tests.dtm;

import static io.holdfast.tests.dtm.DtmDatabase.MARIADB;
import static io.holdfast.tests.dtm.DtmDatabase.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.components.Python;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Transfers between two databases with dtm's clients, unmodified, while the server is killed: each is made whole or not at all. Those by TCC
 * and Saga rely on the barrier of the client, those by XA on the databases.
 */
@Tag("nightly")
class DtmBanksIT {

    private static final int TRANSFERS = Integer.getInteger("holdfast.transfers", 400);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 4);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    /** A program that makes transfers, and a line that it prints for one of them. */
    private enum Bank {
        GO_XA_MARIADB(MARIADB, "xa", "xa xa-3 false"),
        GO_XA_POSTGRESQL(POSTGRESQL, "xa", "xa xa-0 true"),
        GO_MARIADB(MARIADB, "bank", "called 0"),
        GO_POSTGRESQL(POSTGRESQL, "bank", "called 0"),
        PYTHON_MARIADB(MARIADB, "", "called 0");

        private final DtmDatabase database;
        private final String program;
        private final String line;

        Bank(DtmDatabase database, String program, String line) {
            this.database = database;
            this.program = program;
            this.line = line;
        }

        /** The command, which gets the address of the server, the port of the database and the number of transfers. */
        ProcessBuilder build(Path place, String server, String port) throws Exception {
            ClientProgram client = new ClientProgram(place);
            String transfers = Integer.toString(TRANSFERS);
            if (!program.isEmpty()) {
                client.buildGo(program, "xa");
                return new ProcessBuilder("./" + program, server, database.driver, port, transfers);
            }
            Python python = Components.python("pip");
            client.copy("bank.py", "bank.py");
            Path packages = client.install(python);
            ProcessBuilder bank = python.process("bank.py", server, port, transfers);
            Python.addPath(bank.environment(), packages);
            return bank;
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyTransferIsMadeWholeOrNotAtAll(Bank bank) throws Exception {
        try (AutoCloseable database = bank.database.start();
                ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose())) {
            List<Statement> sql = bank.database.accounts(database);
            Path out = place.resolve("out");
            ProcessBuilder program = bank.build(place, server.url(), bank.database.port(database));
            server.awaitListening();
            Process client = program.directory(place.toFile()).redirectOutput(out.toFile())
                    .redirectError(place.resolve("err").toFile()).start();
            ServerProcess.neverOutlives(client);
            try {
                for (int kill = 1; kill <= KILLS; kill++) {
                    int called = kill * TRANSFERS / (KILLS + 1);
                    awaitCalled(bank.database, server, sql.getFirst(), out, called);
                    server.sigkill();
                    server.startAgain();
                    server.awaitListening();
                }
                awaitCalled(bank.database, server, sql.getFirst(), out, TRANSFERS);
                requireWhole(bank.database, server, sql);
                assertThat(called(out)).contains(bank.line);
            } finally {
                client.destroyForcibly().waitFor();
            }
        }
    }

    private static void awaitCalled(DtmDatabase kind, ServerProcess server, Statement sql, Path out, int called)
            throws Exception {
        try (DtmWire dtm = new DtmWire(server.url())) {
            Eventually.holds(called + " are called", LIMIT, () -> {
                kind.endWhatWasLeft(sql, dtm);
                return called(out).size() >= called;
            });
        }
    }

    private static void requireWhole(DtmDatabase kind, ServerProcess server, List<Statement> databases)
            throws Exception {
        List<String> succeeded;
        try (DtmWire dtm = new DtmWire(server.url())) {
            Eventually.holds("all are finished", LIMIT, () -> dtm.unfinished().isEmpty());
            Eventually.holds("nothing is in doubt", LIMIT, () -> {
                kind.endWhatWasLeft(databases.getFirst(), dtm);
                return DtmDatabase.rows(databases.getFirst(), kind.inDoubt).isEmpty();
            });
            succeeded = dtm.all("status=succeed").stream().map(one -> one.path("gid").asText()).toList();
        }
        assertThat(succeeded).hasSizeGreaterThan(TRANSFERS / 2);
        long money = 0;
        for (Statement sql : databases) {
            assertThat(DtmDatabase.rows(sql, "select gid from entry group by gid having sum(amount) <> 0"))
                    .containsExactlyInAnyOrderElementsOf(succeeded);
            assertThat(DtmDatabase.rows(sql, "select sum(held) from account")).containsExactly("0");
            money += Long.parseLong(DtmDatabase.rows(sql, "select sum(balance) from account").getFirst());
        }
        assertThat(money).isEqualTo(DtmDatabase.MONEY);
    }

    private static List<String> called(Path out) throws Exception {
        return Files.readAllLines(out).stream().filter(line -> line.matches("(xa|called) .*")).toList();
    }
}
