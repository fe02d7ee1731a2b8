package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.journal.JournalException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Several gateways work on one request at once: they carry it out, ask, pause for minutes and die between any two steps, while the rules
 * change. In the end its client repeats it until it hears yes or no. Nothing may be ordered twice, and no answer may be wrong.
 */
@ParameterizedClass
@EnumSource(names = {"POSTGRESQL", "MARIADB"})
class InterleavingsIT {

    private static final String SERVICE = "order-service";
    private static final int REQUESTS = Integer.getInteger("holdfast.interleavings", 150);
    private static final int AT_ONCE = 16;
    private static final int MOST_REPEATS = 50;
    private static final int PAUSE_MILLIS = 130_000;

    private final Journals journals;
    private final FaultyEngine old = new FaultyEngine(Mode.SAGA);
    private final FaultyEngine fresh = new FaultyEngine(Mode.TCC);
    private final ExecutorService attempts = Executors.newCachedThreadPool();
    private final List<Router<String>> gateways = new ArrayList<>();
    private HikariDataSource pool;

    InterleavingsIT(Journals journals) {
        this.journals = journals;
    }

    @BeforeEach
    void open() throws SQLException {
        pool = journals.fresh();
        for (int i = 0; i < 2; i++) {
            gateways.add(Router.<String>of(SERVICE).journal(pool).patience(Duration.ofMillis(20))
                    .upstream("old", Mode.SAGA, old, (item, attempt) -> old.order(item, attempt.gid()))
                    .upstream("new", Mode.TCC, fresh, (item, attempt) -> fresh.order(item, attempt.gid())).open());
        }
    }

    @AfterEach
    void close() {
        attempts.shutdownNow();
        gateways.forEach(Router::close);
        pool.close();
    }

    private Router<String> gateway() {
        return gateways.get(ThreadLocalRandom.current().nextInt(gateways.size()));
    }

    private void passTime(String id) throws SQLException {
        update(id, "began_at_millis = began_at_millis - " + PAUSE_MILLIS);
        old.passTime();
        fresh.passTime();
    }

    private void update(String id, String change) throws SQLException {
        Journals.execute(pool, "update holdfast_journal set " + change + where(id));
    }

    private static String where(String id) {
        return " where id = '" + JournalId.hash(SERVICE + "\n\n" + id) + "'";
    }

    /** What the old engine has not finished is stopped there, and ends at the new one. */
    private void takeOver(String id) throws SQLException {
        String gid = Journals.value(pool, "select gid from holdfast_journal" + where(id) + " and upstream = 'old'");
        if (old.transactions.get(gid) != Status.UNDECIDED) {
            return;
        }
        Steps.moment();
        update(id, "taken = 'now'");
        Steps.moment();
        boolean isStopped = old.transactions.replace(gid, Status.UNDECIDED, Status.ROLLED_BACK);
        if (isStopped) {
            Steps.moment();
            fresh.transactions.put(gid, Status.COMMITTED);
        }
        Steps.moment();
        update(id, (isStopped ? "upstream = 'new', " : "") + "taken = null");
    }

    private void interfere(String id) {
        try {
            if (Steps.oneIn(5)) {
                passTime(id);
            }
            if (Steps.oneIn(3)) {
                takeOver(id);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Every tenth request is refused before anything begins. */
    private static String item(String id) {
        return id.endsWith("7") ? "caviar" : "tea";
    }

    private void hear(String id, Queue<Told> heard) {
        try {
            heard.add(Steps.oneIn(4)
                    ? gateway().ask(Request.id(id))
                    : Steps.oneIn(4) ? forward(id) : gateway().place(item(id), Request.id(id)));
        } catch (NotBegun | JournalException e) {
            // Its client hears 503.
        }
    }

    /** As a gateway does that sends whole requests on to services. */
    private Told forward(String id) {
        Router<String> gateway = gateway();
        Router.Fixed fixed = gateway.fix(Request.id(id));
        Told told = fixed.told();
        if (told != null) {
            return told;
        }
        try {
            return gateway.told(fixed, engine(fixed).order(item(id), fixed.gid()), "", 1);
        } catch (NotBegun e) {
            Router.Fixed moved = gateway.changeOver(fixed, Request.id(id));
            return moved == null
                    ? Told.pending()
                    : gateway.told(moved, engine(moved).order(item(id), moved.gid()), "", 1);
        }
    }

    private FaultyEngine engine(Router.Fixed fixed) {
        return fixed.upstream().equals("old") ? old : fresh;
    }

    private void play(String id) throws Exception {
        int gatewaysAtOnce = 2 + ThreadLocalRandom.current().nextInt(3);
        CountDownLatch still = new CountDownLatch(gatewaysAtOnce);
        CountDownLatch goOn = new CountDownLatch(1);
        Queue<Told> heard = new ConcurrentLinkedQueue<>();
        List<Future<?>> all = new ArrayList<>();
        for (int i = 0; i < gatewaysAtOnce; i++) {
            all.add(attempts.submit(new Steps(() -> {
                interfere(id);
                hear(id, heard);
            }, still, goOn)));
        }
        still.await();
        boolean isPausedToTheEnd = ThreadLocalRandom.current().nextBoolean();
        if (!isPausedToTheEnd) {
            goOn.countDown();
        }
        Told last = Told.pending();
        for (int i = 0; !last.isYes() && !last.isNo(); i++) {
            assertThat(i).as("repeats of " + id).isLessThan(MOST_REPEATS);
            passTime(id);
            last = gateway().place(item(id), Request.id(id));
        }
        goOn.countDown();
        for (Future<?> one : all) {
            one.get();
        }
        old.passTime();
        fresh.passTime();
        assertThat(ordered(id)).as(id + " was told " + last).isEqualTo(last.isYes() ? 1 : 0);
        for (Told told : heard) {
            assertThat(told.isYes() ? !last.isYes() : told.isNo() && !last.isNo())
                    .as(id + " was told " + heard + ", and then " + last).isFalse();
        }
    }

    private long ordered(String id) {
        return List.of(old, fresh).stream().flatMap(engine -> engine.transactions.entrySet().stream())
                .filter(one -> one.getKey().contains("-" + id + "-") && one.getValue() == Status.COMMITTED).count();
    }

    @Test
    void eachRequestHasOneEndAndEachAnswerIsTrue() throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(AT_ONCE);
        try (Database database = new Database(pool)) {
            RulesTable rules = new RulesTable(database, SERVICE);
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                String id = "r" + i;
                all.add(clients.submit(() -> {
                    play(id);
                    return null;
                }));
            }
            for (Future<?> one : all) {
                one.get();
                long revision = rules.latest().revision();
                rules.enter(revision,
                        Change.override(
                                "{\"rules\": [{\"upstream\": \"new\", \"weight\": " + revision * 37 % 101 + "}]}",
                                "test", "test"));
            }
        } finally {
            clients.shutdownNow();
        }
        assertThat(old.transactions).containsValue(Status.COMMITTED);
        assertThat(fresh.transactions).containsValue(Status.COMMITTED);
    }
}
