package io.holdfast.router;

import static io.holdfast.router.Journals.execute;
import static io.holdfast.router.Journals.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.journal.JournalException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Routers with their journal on real databases. */
@ParameterizedClass
@EnumSource
class RouterIT {

    private static final String SERVICE = "order-service";
    private static final String HALF = "{\"rules\": [{\"upstream\": \"new\", \"weight\": 50}], \"default\": \"old\"}";
    private static final String ALL = "{\"rules\": [{\"upstream\": \"new\", \"weight\": 100}], \"default\": \"old\"}";

    private final Journals journals;
    private final MemoryEngine old = new MemoryEngine(false);
    private final MemoryEngine tcc = new MemoryEngine(true);
    private final List<Router<String>> routers = new ArrayList<>();
    private HikariDataSource pool;
    private Database database;
    private RulesTable rules;

    RouterIT(Journals journals) {
        this.journals = journals;
    }

    @BeforeEach
    void open() throws SQLException {
        pool = journals.fresh();
        database = new Database(pool);
        rules = new RulesTable(database, SERVICE);
    }

    @AfterEach
    void close() {
        routers.forEach(Router::close);
        database.close();
        pool.close();
    }

    private Router<String> router() {
        Router<String> router = Router.<String>of(SERVICE).journal(pool)
                .upstream("old", Mode.SAGA, old, (item, attempt) -> old.order(attempt.gid(), !item.equals("caviar")))
                .upstream("new", Mode.TCC, tcc, (item, attempt) -> tcc.order(attempt.gid(), !item.equals("caviar")))
                .open();
        routers.add(router);
        return router;
    }

    private void enter(String document) {
        assertThat(rules.enter(rules.latest().revision(), Change.override(document, "ann", "test"))).isTrue();
    }

    @Test
    void newRulesDecideFromTheirCommitOn() {
        Router<String> router = router();
        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.committed());
        enter(ALL);
        assertThat(router.place("tea", Request.id("r2"))).isEqualTo(Told.committed());
        // The way back that needs no tool.
        enter("{}");
        assertThat(router.place("tea", Request.id("r3"))).isEqualTo(Told.committed());

        assertThat(old.transactions.keySet()).hasSize(2).allMatch(gid -> gid.startsWith("old-r"));
        assertThat(tcc.transactions.keySet()).singleElement().asString().startsWith("new-r2-");
    }

    @Test
    void aRepeatedRequestGetsItsAnswerWhateverTheRulesSay() throws SQLException {
        Router<String> router = router();
        assertThat(router.place("caviar", Request.id("r1"))).isEqualTo(Told.rejected("sold_out"));
        assertThat(router.place("tea", Request.id("r2"))).isEqualTo(Told.committed());
        enter(ALL);

        assertThat(router().place("caviar", Request.id("r1"))).isEqualTo(Told.rejected("sold_out"));
        assertThat(router().place("tea", Request.id("r2"))).isEqualTo(Told.committed());
        assertThat(router().ask(Request.id("r2"))).isEqualTo(Told.committed());
        assertThat(tcc.transactions).isEmpty();
        assertThat(value(pool, "select max(attempts) from holdfast_journal")).isEqualTo("2");
    }

    @Test
    void twoMerchantsMayUseOneOrderNumber() {
        Router<String> router = router();
        router.place("tea", Request.id("1").merchant("a"));
        router.place("tea", Request.id("1").merchant("b").tenant("acme"));

        assertThat(old.transactions).hasSize(2);
        assertThat(old.transactions.keySet()).anyMatch(gid -> gid.startsWith("acme:old-1-"));
    }

    @Test
    void twoServicesMayUseOneKey() throws SQLException {
        router().place("tea", Request.id("k1"));
        try (Router<String> payments = Router.<String>of("pay-service").journal(pool)
                .upstream("old", Mode.SAGA, old, (item, attempt) -> old.order(attempt.gid(), false))
                .upstream("new", Mode.TCC, tcc, (item, attempt) -> tcc.order(attempt.gid(), false)).open()) {
            assertThat(payments.place("tea", Request.id("k1"))).isEqualTo(Told.rejected("sold_out"));
        }
        assertThat(router().place("tea", Request.id("k1"))).isEqualTo(Told.committed());
        assertThat(old.transactions).hasSize(2);
    }

    /** The account was topped up in between. */
    @Test
    void aNoStaysANoForItsKey() throws SQLException {
        Router<String> router = router();
        assertThat(router.place("caviar", Request.id("k1"))).isEqualTo(Told.rejected("sold_out"));
        assertThat(router.place("tea", Request.id("k1"))).isEqualTo(Told.rejected("sold_out"));
        assertThat(router.place("tea", Request.id("k2"))).isEqualTo(Told.committed());
        assertThat(value(pool, "select count(*) from holdfast_journal where told = 'no' and attempts > 1"))
                .as("clients that repeat a key after a no").isEqualTo("1");
    }

    /** Its gateway died after the commit, before it could note the answer. */
    @Test
    @Tag("extended")
    void anEngineThatForgetsProvesNothing() throws SQLException {
        Router<String> router = router();
        Router.Fixed fixed = router.fix(Request.id("r1"));
        assertThat(old.order(fixed.gid(), true)).isEqualTo(Told.committed());
        old.isForgetful = true;
        execute(pool, "update holdfast_journal set began_at_millis = began_at_millis - 130000");

        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.pending());
        assertThat(router.ask(Request.id("r1"))).isEqualTo(Told.pending());
        assertThat(old.orders).as("runs of the flow").hasValue(1);
    }

    /** dtm answers 409 also while a Saga runs. */
    @Test
    void aNoThatIsNotFinalIsNotTold() throws SQLException {
        try (Router<String> router = Router.<String>of(SERVICE).journal(pool)
                .upstream("old", Mode.SAGA, old, (item, attempt) -> {
                    old.transactions.put(attempt.gid(), Status.UNDECIDED);
                    return Told.rejected("conflict");
                }).upstream("new", Mode.TCC, tcc, (item, attempt) -> Told.committed()).open()) {
            assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.pending());
            old.transactions.replaceAll((gid, status) -> Status.COMMITTED);
            assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.committed());
        }
    }

    @Test
    void withoutTheNewEngineNothingFails() throws SQLException {
        enter(ALL);
        tcc.isDown.set(true);
        Router<String> router = router();
        for (int i = 0; i < 10; i++) {
            assertThat(router.place("tea", Request.id("r" + i))).isEqualTo(Told.committed());
        }
        assertThat(old.transactions).hasSize(10);
        assertThat(
                value(pool, "select count(*) from holdfast_journal where left_upstream = 'new' and upstream = 'old'"))
                .isEqualTo("10");
    }

    /** After drain there is no other side. Its client need not wait to try again. */
    @Test
    void whatFoundNoEngineIsOverAtOnce() {
        enter(ALL.replace("\"old\"", "\"new\""));
        tcc.isDown.set(true);
        Router<String> router = router();
        assertThatThrownBy(() -> router.place("tea", Request.id("r1"))).isInstanceOf(NotBegun.class);
        long end = System.nanoTime() + 20_000_000_000L;
        Told told = router.ask(Request.id("r1"));
        while (!told.isNo()) {
            assertThat(System.nanoTime()).as("its note is written soon").isLessThan(end);
            told = router.ask(Request.id("r1"));
        }
        tcc.isDown.set(false);
        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.rejected("never_began"));
        assertThat(tcc.transactions).doesNotContainValue(Status.COMMITTED);
    }

    @Test
    void whoAsksFirstClosesTheRequest() {
        Router<String> router = router();
        assertThat(router.ask(Request.id("r1"))).isEqualTo(Told.rejected("never_came"));
        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.rejected("never_came"));
        assertThat(old.transactions).isEmpty();
    }

    /** Its gateway was stopped between the journal and the engine. */
    @Test
    void anAbandonedRequestNeverBeginsOnceItsClientHearsNo() throws SQLException {
        Router<String> router = router();
        Router.Fixed fixed = router.fix(Request.id("r1"));
        assertThat(router.ask(Request.id("r1"))).isEqualTo(Told.pending());
        execute(pool, "update holdfast_journal set began_at_millis = began_at_millis - 130000");

        assertThat(router.ask(Request.id("r1"))).isEqualTo(Told.rejected("never_began"));
        assertThat(old.order(fixed.gid(), true)).isEqualTo(Told.rejected("sold_out"));
    }

    @Test
    @Tag("extended")
    void aRequestThatIsMovedByHandWaits() throws SQLException {
        Router<String> router = router();
        Router.Fixed fixed = router.fix(Request.id("r1"));
        old.transactions.put(fixed.gid(), Status.ROLLED_BACK);
        execute(pool, "update holdfast_journal set taken = 'now'");

        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.pending());
        assertThat(router.ask(Request.id("r1"))).isEqualTo(Told.pending());
    }

    @Test
    void aBuildThatLacksAnUpstreamKeepsItsRules() throws SQLException {
        Router<String> router = router();
        enter(ALL);
        router.place("tea", Request.id("r1"));
        enter(ALL.replace("new", "newest"));

        assertThat(router.place("tea", Request.id("r2"))).isEqualTo(Told.committed());
        assertThat(tcc.transactions).hasSize(2);
        assertThat(value(pool, "select max(rules) from holdfast_journal")).isEqualTo("1");
    }

    @Test
    void aBuildThatLacksAnUpstreamFindsItsRulesAgainAfterARestart() throws SQLException {
        enter(ALL);
        enter(ALL.replace("new", "newest"));
        enter("{\"rules\": 1}");

        assertThat(router().place("tea", Request.id("r1"))).isEqualTo(Told.committed());
        assertThat(tcc.transactions).hasSize(1);
        assertThat(value(pool, "select max(rules) from holdfast_journal")).isEqualTo("1");
    }

    @Test
    void rulesCountAlsoInATableThatWasEmptied() throws SQLException {
        enter("{}");
        enter("{}");
        Router<String> router = router();
        router.place("tea", Request.id("r1"));
        execute(pool, "delete from holdfast_rules");
        enter(ALL);

        router.place("tea", Request.id("r2"));
        assertThat(tcc.transactions.keySet()).singleElement().asString().startsWith("new-r2-");
    }

    /** Two begins at once disturb each other in dtm. */
    @Test
    void aRepeatedRequestIsForwardedOnlyWhenItMayBeginAgain() throws SQLException {
        Router<String> router = router();
        assertThat(router.fix(Request.id("r1")).told()).isNull();
        assertThat(router.fix(Request.id("r1")).told()).isEqualTo(Told.pending());
        execute(pool, "update holdfast_journal set began_at_millis = began_at_millis - 11000");
        assertThat(router.fix(Request.id("r1")).told()).isNull();
    }

    @Test
    @Tag("extended")
    void aTransactionThatWasTakenOverIsLeftToItsEngine() throws SQLException {
        Router<String> router = router();
        Router.Fixed fixed = router.fix(Request.id("r1"));
        tcc.transactions.put(fixed.gid(), Status.UNDECIDED);
        execute(pool, "update holdfast_journal set upstream = 'new'");

        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.pending());
        assertThat(tcc.orders).as("runs of a flow that has not begun it").hasValue(0);
        tcc.transactions.put(fixed.gid(), Status.COMMITTED);
        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.committed());
    }

    /** Its begin may arrive late, and then it acts. */
    @Test
    void aSagaThatHasPerhapsNotBegunCountsAsAnAttempt() throws SQLException {
        Router<String> router = router();
        router.fix(Request.id("r1"));
        execute(pool, "update holdfast_journal set began_at_millis = began_at_millis - 11000");
        old.isDown.set(true);

        assertThat(router.place("tea", Request.id("r1"))).isEqualTo(Told.pending());
        assertThat(value(pool, "select attempts from holdfast_journal")).isEqualTo("2");
    }

    @Test
    @SuppressWarnings("NullAway") // programs without its checks do this
    void aFlowThatReturnsNullHasFailed() throws SQLException {
        try (Router<String> router = Router.<String>of(SERVICE).journal(pool)
                .upstream("old", Mode.SAGA, old, (item, attempt) -> null)
                .upstream("new", Mode.TCC, tcc, (item, attempt) -> null).open()) {
            assertThatThrownBy(() -> router.place("tea", Request.id("r1"))).hasMessageContaining("returned null");
        }
        assertThat(value(pool, "select told from holdfast_journal")).isEqualTo("unknown");
    }

    @Test
    void aRouterThatDoesNotOpenLeavesNoThread() throws SQLException {
        execute(pool, "drop table holdfast_rules");
        assertThatThrownBy(this::router).isInstanceOf(JournalException.class);
        assertThat(Thread.getAllStackTraces().keySet()).extracting(Thread::getName)
                .doesNotContain("holdfast-journal-notes");
    }

    @Test
    void aPoolThatWouldGoWrongIsRefused() {
        try (HikariDataSource wrong = journals.pool("TRANSACTION_REPEATABLE_READ")) {
            assertThatThrownBy(() -> new Database(wrong)).isInstanceOf(JournalException.class)
                    .hasMessageContaining("READ COMMITTED");
        }
    }

    /** 300 requests, each sent three times at once to random gateways, while the share changes all the time. */
    @Test
    void eachRequestIsOrderedOnce() throws Exception {
        List<Router<String>> gateways = List.of(router(), router());
        Map<String, Told> answers = new ConcurrentHashMap<>();
        enter(HALF);
        ExecutorService clients = Executors.newFixedThreadPool(24);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 900; i++) {
                String id = "r" + i / 3;
                Random random = new Random(i);
                all.add(clients.submit(() -> {
                    Told told;
                    do {
                        try {
                            told = gateways.get(random.nextInt(2)).place(id.endsWith("7") ? "caviar" : "tea",
                                    Request.id(id).key(id));
                        } catch (JournalException e) {
                            // Its client hears 503: this machine is busy.
                            told = Told.pending();
                        }
                        tcc.isDown.set(random.nextInt(20) == 0);
                    } while (!told.isYes() && !told.isNo());
                    Told final_ = told;
                    assertThat(answers.merge(id, told, (one, other) -> one)).isEqualTo(final_);
                }));
            }
            // Both engines get requests, however rarely this thread runs.
            all.get(90).get();
            boolean isHalf = true;
            while (!all.stream().allMatch(Future::isDone)) {
                isHalf = !isHalf;
                enter(isHalf ? HALF : "{}");
            }
            for (Future<?> one : all) {
                one.get();
            }
        } finally {
            clients.shutdownNow();
        }
        assertThat(answers).hasSize(300);
        answers.forEach((id, told) -> {
            List<Status> ended = new ArrayList<>();
            for (MemoryEngine engine : List.of(old, tcc)) {
                engine.transactions.forEach((gid, status) -> {
                    if (gid.contains("-" + id + "-") && status == Status.COMMITTED) {
                        ended.add(status);
                    }
                });
            }
            assertThat(ended).as(id + " was told " + told).hasSize(told.isYes() ? 1 : 0);
        });
        assertThat(tcc.transactions).isNotEmpty();
        assertThat(old.transactions).isNotEmpty();
    }
}
