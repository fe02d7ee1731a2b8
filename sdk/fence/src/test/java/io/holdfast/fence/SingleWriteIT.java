package io.holdfast.fence;

import static io.holdfast.api.Operation.ACTION;
import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The local fence on PostgreSQL and HikariCP. A trigger records each committed write of a fence row. */
class SingleWriteIT {

    private static final Variant DATABASE = Variant.POSTGRESQL_READ_COMMITTED;
    private static final String TABLE = "watched_fence";

    private final HikariDataSource pool = pool();
    private final Fence fence = Fence.local(pool, FenceSettings.defaults().withTable(TABLE));
    private final String gid = Participant.newGid();

    private static HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(DATABASE.url());
        pool.setMinimumIdle(0);
        return pool;
    }

    @BeforeAll
    static void createTables() throws SQLException {
        try (Connection connection = DATABASE.open()) {
            Variant.execute(connection, JdbcFence.on(Dialect.POSTGRESQL, TABLE).createTableSql().get(0));
            Variant.execute(connection,
                    """
                            create table row_writes (id serial, gid text, state text, setting text);
                            create table sales (id serial, gid text, code text unique initially deferred);
                            create function record_write() returns trigger as $$ begin
                              insert into row_writes values (default, new.gid, new.state, current_setting('synchronous_commit'));
                              return null;
                            end $$ language plpgsql;
                            create constraint trigger at_commit after insert or update on watched_fence
                              initially deferred for each row execute function record_write();
                            create function relax() returns void as 'set local synchronous_commit = off' language sql""");
        }
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private FenceResult deliver(Operation operation, Work<Exception> rest) throws Exception {
        return fence.pass(new Delivery(new BranchCall(gid, "01", operation), Duration.ofSeconds(30)), () -> {
            try (Connection connection = Fence.joining(pool).getConnection()) {
                sell(connection);
                rest.run(connection);
            }
            return "";
        }).result();
    }

    private FenceResult deliver(Operation operation) throws Exception {
        return deliver(operation, connection -> query(connection, "/* a comment */ SELECT 1; ").getObject(1));
    }

    private void sell(Connection connection) throws SQLException {
        Variant.execute(connection, "insert into sales (gid) values ('" + gid + "')");
    }

    private static ResultSet query(Connection connection, String sql) throws SQLException {
        ResultSet rows = connection.prepareStatement(sql).executeQuery();
        rows.next();
        return rows;
    }

    private List<String> committed(String column, String table) throws SQLException {
        try (Connection connection = pool.getConnection();
                ResultSet rows = connection.createStatement()
                        .executeQuery(
                                "select " + column + " from " + table + " where gid = '" + gid + "' order by id")) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    private List<String> writes() throws SQLException {
        return committed("state", "row_writes");
    }

    private static void swallowError(Connection connection) {
        assertThatThrownBy(() -> query(connection, "select 1 / 0")).isInstanceOf(SQLException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&autosave=always&cleanupSavepoints=true", "&preferQueryMode=simple",
            "&defaultRowFetchSize=1&prepareThreshold=1", "&prepareThreshold=-1"})
    void tryAndConfirmWriteTheirRowOnce(String options) throws Exception {
        pool.setJdbcUrl(DATABASE.url() + options);
        assertThat(deliver(TRY)).isEqualTo(FenceResult.RAN);
        assertThat(deliver(CONFIRM)).isEqualTo(FenceResult.RAN);
        assertThat(writes()).containsExactly("tried", "confirmed");

        assertThat(deliver(TRY)).isEqualTo(FenceResult.ALREADY_DONE);
        assertThat(deliver(CONFIRM)).isEqualTo(FenceResult.ALREADY_DONE);
        assertThat(committed("gid", "sales")).hasSize(2);
    }

    @Test
    void callsOutOfOrderDoNotRun() throws Exception {
        assertThat(deliver(CONFIRM)).isEqualTo(FenceResult.NOT_TRIED);
        assertThat(deliver(CANCEL)).isEqualTo(FenceResult.EMPTY);
        assertThat(deliver(TRY)).isEqualTo(FenceResult.REFUSED);
        assertThat(deliver(CONFIRM)).isEqualTo(FenceResult.CONFLICT);
        assertThat(committed("gid", "sales")).isEmpty();
    }

    @Test
    void aMarkerIsConfirmedWithOneWrite() throws Exception {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            assertThat(fence.enter(new BranchCall(gid, "commit", TRY), connection)).isTrue();
            assertThat(fence.enter(new BranchCall(gid, "commit", CONFIRM), connection)).isTrue();
            connection.commit();
        }
        assertThat(writes()).containsExactly("tried", "confirmed");
    }

    static List<Named<Work<Exception>>> earlyCommits() {
        return List.of(named("unwrap", c -> c.unwrap(Connection.class).commit()),
                named("statement", c -> c.createStatement().getConnection().commit()),
                named("auto-commit", c -> c.createStatement().getConnection().setAutoCommit(true)),
                named("unwrapped statement", c -> c.createStatement().unwrap(Statement.class).execute("commit")),
                named("result", c -> query(c, "select 1").getStatement().getConnection().commit()),
                named("metadata", c -> c.getMetaData().getConnection().commit()),
                named("metadata result", c -> c.getMetaData().getSchemas().getStatement().getConnection().commit()),
                named("array", c -> ((Array) query(c, "select array[1]").getObject(1)).getResultSet().getStatement()
                        .getConnection().commit()),
                named("two statements", c -> c.prepareStatement("select 1; commit").execute()),
                named("nested comment", c -> Variant.execute(c, "/* /* */ select */ commit and chain")));
    }

    @ParameterizedTest
    @MethodSource("earlyCommits")
    void aPartialCommitNeverCountsAsDone(Work<Exception> commit) throws Exception {
        deliver(TRY);
        assertThatThrownBy(() -> deliver(CONFIRM, connection -> {
            commit.run(connection);
            throw new IllegalStateException("half done");
        })).hasMessage("half done");
        assertThatThrownBy(() -> deliver(CONFIRM)).hasMessageContaining("needs manual review");
    }

    static List<Named<Work<Exception>>> rollbacks() {
        return List.of(named("unwrap", c -> c.unwrap(Connection.class).rollback()),
                named("statement", c -> c.createStatement().getConnection().rollback()),
                named("SQL", c -> Variant.execute(c, "rollback and chain")),
                named("after an error", c -> {
                    swallowError(c);
                    Variant.execute(c, "abort");
                }));
    }

    @ParameterizedTest
    @MethodSource("rollbacks")
    void aRollbackIsFoundEvenIfADuplicateHasCommittedSince(Work<Exception> rollback) throws Exception {
        assertThatThrownBy(() -> deliver(TRY, connection -> {
            rollback.run(connection);
            deliver(TRY);
            sell(connection);
        })).hasMessageMatching(".*(ended the transaction|caught an SQL error).*");
        assertThat(writes()).containsExactly("tried");
        assertThat(committed("gid", "sales")).hasSize(1);
    }

    @Test
    void aSwallowedErrorFailsTheOperationUnlessASavepointContainsIt() throws Exception {
        assertThatThrownBy(() -> deliver(ACTION, SingleWriteIT::swallowError))
                .hasMessageContaining("caught an SQL error");
        assertThat(writes()).isEmpty();

        deliver(ACTION, connection -> {
            Savepoint before = connection.setSavepoint();
            swallowError(connection);
            connection.rollback(before);
        });
        assertThat(writes()).containsExactly("acted", "running", "acted");
    }

    @Test
    void aFailedCommitFailsTheOperation() throws Exception {
        assertThatThrownBy(() -> deliver(TRY, c -> Variant.execute(c, "insert into sales (code) values ('a'), ('a')")))
                .hasMessageContaining("duplicate key");
        assertThat(writes()).isEmpty();
    }

    @Test
    void anOperationInProgressRunsAgain() throws Exception {
        for (Operation operation : List.of(TRY, CONFIRM)) {
            assertThatThrownBy(() -> deliver(operation, connection -> {
                throw new OngoingException(Duration.ofSeconds(1));
            })).isInstanceOf(OngoingException.class);
            assertThat(deliver(operation)).isEqualTo(FenceResult.RAN);
        }
        assertThat(committed("gid", "sales")).hasSize(4);
    }

    @Test
    void aFunctionCannotMakeTheCommitAsynchronous() throws Exception {
        deliver(TRY, connection -> query(connection, "select relax()"));
        assertThat(committed("setting", "row_writes")).containsExactly("local");
    }

    @Test
    void aWaitForALockEndsWithTheTimeout() throws Exception {
        Delivery duplicate = new Delivery(new BranchCall(gid, "01", TRY), Duration.ofSeconds(1));
        deliver(TRY, connection -> assertThatThrownBy(() -> fence.pass(duplicate, () -> ""))
                .isInstanceOfSatisfying(SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57014")));
    }
}
