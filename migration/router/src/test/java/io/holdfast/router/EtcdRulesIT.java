package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.components.EtcdServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules come from a real etcd, which fails in the ways that etcd fails. Requests go on all the time. */
class EtcdRulesIT {

    private static final String KEY = "/router/rules/order-service";
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final MemoryEngine old = new MemoryEngine(false);
    private final MemoryEngine tcc = new MemoryEngine(true);
    private OwnSite site;
    private EtcdServer etcd;
    private HikariDataSource pool;
    @SuppressWarnings("NullAway.Init") // each test opens it, once etcd has what it should find
    private Router<String> router;
    private int requests;

    @BeforeEach
    void open() throws Exception {
        Components.require(EtcdServer.programs());
        site = OwnSite.create("etcd");
        etcd = EtcdServer.start(site);
        pool = Journals.POSTGRESQL.fresh();
    }

    private void follow() {
        router = Router.<String>of("order-service").journal(pool).rules(etcd.address())
                .upstream("old", Mode.SAGA, old, (item, attempt) -> old.order(attempt.gid(), true))
                .upstream("new", Mode.TCC, tcc, (item, attempt) -> tcc.order(attempt.gid(), true)).open();
    }

    @AfterEach
    void close() {
        router.close();
        pool.close();
        site.close();
    }

    private static String all(String upstream) {
        return "{\"rules\": [{\"upstream\": \"" + upstream + "\", \"weight\": 100}]}";
    }

    /** Where the next request of a merchant goes. */
    private String upstream(String merchant) {
        int before = tcc.transactions.size();
        assertThat(router.place("tea", Request.id("r" + requests++).merchant(merchant))).isEqualTo(Told.committed());
        return tcc.transactions.size() > before ? "new" : "old";
    }

    private void awaitUpstream(String wanted) {
        long end = System.nanoTime() + LIMIT_NANOS;
        while (!upstream("m_1").equals(wanted)) {
            assertThat(System.nanoTime()).as("requests go to " + wanted).isLessThan(end);
        }
    }

    @Test
    @Tag("extended")
    void rollbackDuringAnOutageSurvivesRestartAndCompaction() throws Exception {
        etcd.put(KEY, all("new"));
        follow();
        awaitUpstream("new");
        router.close();
        etcd.put(KEY, "{\"default\": \"new\"}");
        etcd.compact();
        etcd.stop();
        Journals.execute(pool,
                "insert into holdfast_rules (service, revision, document) values ('order-service', 9, '{}')");

        follow();
        etcd.start();
        long end = System.nanoTime() + LIMIT_NANOS;
        while (Journals.value(pool, "select etcd from holdfast_rules where revision = 9").equals("null")) {
            assertThat(System.nanoTime()).as("the checkpoint is recorded").isLessThan(end);
            assertThat(upstream("m_1")).isEqualTo("old");
        }
        assertThat(upstream("m_1")).isEqualTo("old");

        etcd.put(KEY, "{\"version\": 2, \"default\": \"new\"}");
        awaitUpstream("new");
    }

    @Test
    void theRulesFollowTheKeyWhateverHappensToEtcd() throws Exception {
        etcd.put(KEY, """
                { "version": "20240520-01",
                  "rules": [{"merchant_id": "m_1001", "upstream": "new", "weight": 100}], // one merchant first
                  "default": "old" }""");
        follow();
        long end = System.nanoTime() + LIMIT_NANOS;
        while (!upstream("m_1001").equals("new")) {
            assertThat(System.nanoTime()).isLessThan(end);
        }
        assertThat(upstream("m_1")).isEqualTo("old");

        etcd.put(KEY, all("new"));
        awaitUpstream("new");
        etcd.put(KEY, "{\"rules\": \"none\"}");
        etcd.stop();
        assertThat(upstream("m_1")).as("neither a mistake nor a crash changes the rules").isEqualTo("new");

        etcd.start();
        etcd.put(KEY, all("old"));
        etcd.compact();
        awaitUpstream("old");
        etcd.put(KEY, all("new"));
        awaitUpstream("new");
        etcd.delete(KEY);
        awaitUpstream("old");
    }

    @Test
    @Tag("extended")
    void aStoreThatWasReplacedCountsFromItsNextChangeOn() throws Exception {
        etcd.put(KEY, all("new"));
        follow();
        awaitUpstream("new");

        etcd.stop();
        etcd.forget();
        etcd.start();
        long end = System.nanoTime() + LIMIT_NANOS;
        while (Journals.value(pool, "select count(*) from holdfast_rules where reason like 'new or restored etcd%'")
                .equals("0")) {
            assertThat(System.nanoTime()).as("the empty store is noted").isLessThan(end);
            assertThat(upstream("m_1")).isEqualTo("new");
        }
        assertThat(upstream("m_1")).as("an empty store is no empty document").isEqualTo("new");

        etcd.put(KEY, all("old"));
        awaitUpstream("old");
    }
}
