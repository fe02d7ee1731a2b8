package io.holdfast.fence;

import static io.holdfast.api.Operation.ACTION;
import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static io.holdfast.fence.FenceResult.ALREADY_DONE;
import static io.holdfast.fence.FenceResult.CONFLICT;
import static io.holdfast.fence.FenceResult.EMPTY;
import static io.holdfast.fence.FenceResult.NOT_TRIED;
import static io.holdfast.fence.FenceResult.RAN;
import static io.holdfast.fence.FenceResult.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link Fence#xa} keeps to on every database. The method of each Try writes a row that only the fence keeps single. */
abstract class XaContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final long PATIENCE_SECONDS = 30;
    private static final int BRANCHES = 20;
    private static final int THREADS = 4;
    private static final long SEED = 20_261_224L;

    final SmallPool pool;
    final DataSource db;
    final DataSource joining;
    final String gid = Participant.newGid();
    private Fence fence;

    XaContract(SmallPool.Opening opening) {
        pool = new SmallPool(opening);
        db = pool.dataSource();
        joining = Fence.joining(db);
        fence = anotherInstance();
    }

    /** Skips the test if the database is not on this machine. */
    abstract void require();

    /** What the database lists as prepared. */
    abstract List<String> prepared() throws SQLException;

    private Fence anotherInstance() {
        return fenceOn(db);
    }

    static Fence fenceOn(DataSource db) {
        return Fence.xa(db, FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS));
    }

    @BeforeEach
    void prepare() throws SQLException {
        require();
        try (Connection connection = db.getConnection()) {
            Variant.execute(connection, "create table if not exists xa_effect (gid varchar(200) not null)");
        }
    }

    @AfterEach
    void nothingStaysInDoubt() throws SQLException {
        require();
        assertThat(prepared()).isEmpty();
        assertThat(pool.free()).isEqualTo(SmallPool.SIZE);
        pool.close();
    }

    final List<String> strings(String sql) throws SQLException {
        try (Connection connection = db.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> strings = new ArrayList<>();
            while (rows.next()) {
                strings.add(rows.getString(1));
            }
            return strings;
        }
    }

    final int effects(String of) throws SQLException {
        return strings("select gid from xa_effect where gid = '" + of + "'").size();
    }

    final String write(String of) throws SQLException {
        try (Connection connection = joining.getConnection();
                PreparedStatement insert = connection.prepareStatement("insert into xa_effect values (?)")) {
            insert.setString(1, of);
            insert.executeUpdate();
            return "written";
        }
    }

    final Passage deliver(String of, Operation operation, Callable<?> method) throws Exception {
        return fence.pass(new Delivery(new BranchCall(of, "account.1", operation), TIMEOUT), method);
    }

    final FenceResult deliver(String of, Operation operation) throws Exception {
        return deliver(of, operation, () -> write(of)).result();
    }

    @Test
    void aConfirmCommitsWhatTryHasWritten() throws Exception {
        assertThat(deliver(gid, CONFIRM)).isEqualTo(NOT_TRIED);
        assertThat(deliver(gid, TRY, () -> write(gid))).isEqualTo(new Passage(RAN, "written"));
        assertThat(effects(gid)).isZero();
        assertThat(deliver(gid, TRY)).isEqualTo(ALREADY_DONE);
        fence = anotherInstance();
        assertThat(deliver(gid, CONFIRM)).isEqualTo(RAN);
        assertThat(effects(gid)).isOne();
        assertThat(deliver(gid, CONFIRM)).isEqualTo(ALREADY_DONE);
        assertThat(deliver(gid, TRY)).isEqualTo(ALREADY_DONE);
        assertThat(deliver(gid, CANCEL)).isEqualTo(CONFLICT);
        assertThat(effects(gid)).isOne();
    }

    @Test
    void aCancelLeavesNothingAndRefusesALateTry() throws Exception {
        assertThat(deliver(gid, TRY)).isEqualTo(RAN);
        fence = anotherInstance();
        assertThat(deliver(gid, CANCEL)).isEqualTo(RAN);
        assertThat(deliver(gid, CANCEL)).isEqualTo(ALREADY_DONE);
        assertThat(deliver(gid, TRY)).isEqualTo(REFUSED);
        assertThat(deliver(gid, CONFIRM)).isEqualTo(CONFLICT);
        String never = Participant.newGid();
        assertThat(deliver(never, CANCEL)).isEqualTo(EMPTY);
        assertThat(deliver(never, TRY)).isEqualTo(REFUSED);
        assertThat(deliver(never, CANCEL)).isEqualTo(EMPTY);
        assertThat(effects(gid) + effects(never)).isZero();
    }

    @Test
    void aCancelWaitsForATryThatStillRuns() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(1);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<Passage> slow = thread.submit(() -> deliver(gid, TRY, () -> {
                write(gid);
                running.countDown();
                return asked.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
            }));
            assertThat(running.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThatThrownBy(() -> deliver(gid, CANCEL)).isInstanceOf(OngoingException.class);
            asked.countDown();
            assertThat(slow.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(new Passage(RAN, true));
        } finally {
            thread.shutdownNow();
        }
        assertThat(deliver(gid, CANCEL)).isEqualTo(RAN);
        assertThat(effects(gid)).isZero();
    }

    @Test
    void aMethodThatFailsLeavesNothing() throws Exception {
        for (Exception end : List.of(new RejectedException("no money"), new OngoingException())) {
            assertThatThrownBy(() -> deliver(gid, TRY, () -> {
                write(gid);
                throw end;
            })).isSameAs(end);
        }
        assertThat(deliver(gid, CONFIRM)).isEqualTo(NOT_TRIED);
        assertThat(deliver(gid, TRY)).isEqualTo(RAN);
        assertThat(deliver(gid, CONFIRM)).isEqualTo(RAN);
        assertThat(effects(gid)).isOne();
    }

    /** PostgreSQL then rolls back when it is told to prepare, and calls that a success. */
    @Test
    void aMethodThatHidesAnErrorOfTheDatabaseIsPreparedWholeOrFails() throws Exception {
        FenceResult tried;
        try {
            tried = deliver(gid, TRY, () -> {
                write(gid);
                assertThatThrownBy(() -> strings("select 1 from missing")).isInstanceOf(SQLException.class);
                try (Connection connection = joining.getConnection()) {
                    Variant.execute(connection, "select 1 from missing");
                } catch (SQLException hidden) {
                    return "done";
                }
                return "never";
            }).result();
        } catch (SQLException e) {
            tried = NOT_TRIED;
        }
        assertThat(deliver(gid, CONFIRM)).isEqualTo(tried);
        assertThat(effects(gid)).isEqualTo(tried == RAN ? 1 : 0);
    }

    /** Through the driver's own connection, which no proxy guards. */
    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback"})
    void aMethodThatEndsItsTransactionIsPreparedWholeOrNotAtAll(String command) throws Exception {
        AtomicBoolean hasEnded = new AtomicBoolean();
        Callable<?> method = () -> {
            write(gid);
            try (Connection connection = joining.getConnection(); Statement statement = connection.createStatement()) {
                Variant.execute(statement.unwrap(Statement.class).getConnection(), command);
                hasEnded.set(true);
            } catch (SQLException refused) {
                // The method continues.
            }
            return write(gid);
        };
        try {
            deliver(gid, TRY, method);
        } catch (SQLException | RollbackRequiredException e) {
            assertThat(deliver(gid, CONFIRM)).isIn(NOT_TRIED, CONFLICT);
            if (hasEnded.get() && command.equals("commit")) {
                assertThat(Dialect.of(db)).isEqualTo(Dialect.H2);
                for (Operation operation : List.of(TRY, CANCEL)) {
                    assertThatThrownBy(() -> deliver(gid, operation))
                            .hasMessageContaining("committed part of its work");
                }
            } else {
                assertThat(deliver(gid, CANCEL)).isEqualTo(EMPTY);
                assertThat(effects(gid)).isZero();
            }
            return;
        }
        assertThat(hasEnded).isFalse();
        assertThat(deliver(gid, CONFIRM)).isEqualTo(RAN);
        assertThat(effects(gid)).isEqualTo(2);
    }

    /** Creates a row and returns its id. */
    final String newAccount() throws SQLException {
        String id = Participant.newGid();
        try (Connection connection = db.getConnection()) {
            Variant.execute(connection,
                    "create table if not exists xa_account (id varchar(100) primary key, balance integer not null)");
            Variant.execute(connection, "insert into xa_account values ('" + id + "', 0)");
        }
        return id;
    }

    final String deposit(String account) throws SQLException {
        try (Connection connection = joining.getConnection()) {
            Variant.execute(connection, "update xa_account set balance = balance + 1 where id = '" + account + "'");
            return account;
        }
    }

    final int balance(String account) throws SQLException {
        return Integer.parseInt(strings("select balance from xa_account where id = '" + account + "'").get(0));
    }

    final FenceResult deliver(String of, String branch, Operation operation, Callable<?> method) throws Exception {
        return fence.pass(new Delivery(new BranchCall(of, branch, operation), Duration.ofSeconds(PATIENCE_SECONDS)),
                method).result();
    }

    @Test
    void aSecondCallOnTheSameRowFailsWithAdvice() throws Exception {
        String account = newAccount();
        assertThat(deliver(gid, "account.1", TRY, () -> deposit(account))).isEqualTo(RAN);
        assertThatThrownBy(() -> deliver(gid, "account.2", TRY, () -> deposit(account)))
                .hasMessageContaining(Dialect.of(db) == Dialect.H2 ? "possibly waiting for a row" : "needs a row")
                .hasMessageContaining("Combine the changes to one row in one call");
        assertThat(deliver(gid, "account.2", CANCEL, () -> null)).isEqualTo(EMPTY);
        assertThat(deliver(gid, CANCEL)).isEqualTo(RAN);
        assertThat(balance(account)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"it's \"odd\" \\ ü", "~", "0123456789012345678901234567890123456789"})
    void everyIdOfACoordinatorFits(String part) throws Exception {
        for (String one : List.of(gid + part, gid + part + part)) {
            assertThat(deliver(one, TRY, () -> write(gid)).result()).isEqualTo(RAN);
        }
        assertThat(deliver(gid + part, CANCEL)).isEqualTo(RAN);
        assertThat(deliver(gid + part + part, CONFIRM)).isEqualTo(RAN);
        assertThat(effects(gid)).isOne();
    }

    @Test
    void aSagaNeedsAnotherFence() {
        assertThatThrownBy(() -> deliver(gid, ACTION)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Use a different fence");
    }

    @Test
    void deliveriesAtOnceActOnce() throws Exception {
        List<String> cancelled = new ArrayList<>();
        List<String> confirmed = new ArrayList<>();
        List<Callable<FenceResult>> calls = new ArrayList<>();
        for (int i = 0; i < BRANCHES; i++) {
            String toCancel = Participant.newGid();
            cancelled.add(toCancel);
            for (Operation operation : List.of(TRY, CANCEL, CANCEL)) {
                calls.add(() -> deliverUntilAnswered(toCancel, operation));
            }
            String toConfirm = Participant.newGid();
            confirmed.add(toConfirm);
            calls.add(() -> {
                assertThat(deliver(toConfirm, TRY)).isEqualTo(RAN);
                return deliverUntilAnswered(toConfirm, CONFIRM);
            });
        }
        Collections.shuffle(calls, new Random(SEED));
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<FenceResult> call : threads.invokeAll(calls)) {
                assertThat(call.get()).isNotIn(CONFLICT, NOT_TRIED);
            }
        } finally {
            threads.shutdownNow();
        }
        for (String one : cancelled) {
            assertThat(effects(one)).isZero();
        }
        for (String one : confirmed) {
            assertThat(effects(one)).isOne();
        }
    }

    /** Again, as the coordinator does it, where another call was in the way. */
    final FenceResult deliverUntilAnswered(String of, Operation operation) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (true) {
            try {
                return deliver(of, operation);
            } catch (OngoingException | SQLException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
    }
}
