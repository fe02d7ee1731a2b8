package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's checks of the sessions, batches and caches of Hibernate and MyBatis. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentPersistenceIT {

    private static final Map<Dialect, Application> SHOPS = new EnumMap<>(Dialect.class);

    private final Deployment deployment;
    private final Application shop;
    private final Account account;

    SeataAgentPersistenceIT(Dialect dialect) throws Exception {
        deployment = Deployment.on(dialect);
        Application running = SHOPS.get(dialect);
        shop = running == null ? start(deployment) : running;
        SHOPS.put(dialect, shop);
        account = deployment.orders.newAccount();
    }

    private static Application start(Deployment deployment) throws Exception {
        deployment.orders.execute("create table tariff (id int primary key, price int)");
        deployment.orders.execute("insert into tariff values (1, 7)");
        deployment.orders.execute("create table account_tags (account_id varchar(64) primary key, tags varchar(64))");
        return deployment.start("mappings", Application.WITH_AGENT, "driver.mode=at");
    }

    @AfterAll
    static void stopShops() {
        SHOPS.values().forEach(Application::close);
    }

    private String run(String steps) {
        return shop.scenario("", "Mappings.run", account.id(), steps);
    }

    @Test
    void cachedReferenceDataAndFlushedBatchesCommit() throws Exception {
        assertThat(run("begin readCached findCached change commit")).contains("readCached=7", "findCached=7")
                .doesNotContain("failed");
        assertThat(run("begin queue queue flush commit queue flush")).doesNotContain("failed");
        assertThat(account.balance()).isEqualTo(104);
    }

    @Test
    void aBoundEntityManagerPreventsTheBegin() {
        assertThat(run("find begin")).contains("begin failed", "spring.jpa.open-in-view=false");
    }

    @Test
    void undoneValuesAreNotReadAgain() {
        for (String read : List.of("read", "find", "query")) {
            assertThat(run("begin change " + read + " rollback " + read)).contains(read + "=101")
                    .endsWith(read + "=100");
        }
    }

    @Test
    void aBatchDoesNotRunAfterTheDecision() throws Exception {
        assertThat(run("begin queue rollback flush flush")).contains("flush failed", "unflushed").endsWith("flush=0");
        assertThat(run("begin queue commit flush")).contains("commit failed", "flush failed");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void cachedDataIsNeitherWrittenNorLocked() throws Exception {
        for (String step : List.of("writeCached", "lockCached", "changeCached", "collection", "bulk", "native")) {
            assertThat(run("begin " + step + " commit")).contains(step + " failed", "second-level cache",
                    "commit failed");
        }
        assertThat(deployment.orders.column("select price from tariff")).containsExactly("7");
        assertThat(deployment.orders.column("select tags from account_tags")).isEmpty();
    }

    @Test
    void changeThatIsPendingAtASuspensionIsUndone() throws Exception {
        assertThat(run("begin changeAndSuspend rollback")).contains("changeAndSuspend=101").doesNotContain("failed");
        assertThat(account.balance()).isEqualTo(100);
    }
}
