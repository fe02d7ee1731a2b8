package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** No constraint accepts or rejects a write because of an undecided one. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentConstraintsIT extends IsolationFixture {

    SeataAgentConstraintsIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @Test
    void constraintAcceptsNoWriteBecauseOfAnUndecidedOne() throws Exception {
        start("at");
        deployment.orders.execute(
                "create table remittance (id int primary key, shop int, code varchar(9), note int, unique (shop, code))",
                "create table parcel (id int primary key, paid int, note int, foreign key (paid) references remittance (id))",
                "insert into remittance values (1, 1, 'a', 0), (2, 1, 'b', 0), (3, 1, null, 0)",
                "insert into parcel values (11, 1, 0), (12, null, 0)");
        Map<String, List<String>> dependents = Map.of(
                "insert into remittance (id) values (4)",
                List.of("insert into parcel (id, paid) values (13, 4)", "update parcel set paid = 4 where id = 12"),
                "delete from parcel where id = 11", List.of("delete from remittance where id = 1"),
                "update remittance set code = 'c' where id = 2",
                List.of("insert into remittance (id, shop, code) values (5, 1, 'B')"));
        dependents.forEach((first, writes) -> {
            String undecided = shop.begin(Step.at(deployment.orders, first));
            for (String dependent : writes) {
                String xid = shop.begin();
                assertThat(shop.scenario(xid, "Sessions.proxied", dependent)).as(dependent)
                        .containsIgnoringCase("lock");
                shop.rollback(xid);
            }
            assertThat(shop.scenario("", "Sessions.locked", writes.getFirst())).containsIgnoringCase("lock");
            assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        });
        assertThat(deployment.orders.column("select id from remittance order by id")).containsExactly("1", "2", "3");

        String unrelated = shop.begin(
                Step.at(deployment.orders, "update remittance set note = 1, code = 'a' where id = 1"),
                Step.at(deployment.orders, "delete from remittance where id = 3"));
        assertCommits("insert into parcel (id, paid) values (14, 1)", "insert into remittance (id, shop) values (6, 1)",
                "insert into parcel (id, paid) values (15, 6)");
        shop.rollback(unrelated);
        assertThat(deployment.orders.column("select id from parcel where paid > 0 order by id")).containsExactly("11",
                "14", "15");
    }

    @Test
    void changeBetweenSimilarValuesIsLocked() throws Exception {
        start("at");
        deployment.orders.execute("create table edition (id int primary key, code varchar(9)"
                + switch (dialect) {
                    case MARIADB -> " collate utf8mb4_nopad_bin";
                    case MYSQL -> " collate utf8mb4_0900_bin";
                    case POSTGRESQL -> "";
                } + " unique)",
                "insert into edition values (1, 'V1.10')");

        for (String similar : List.of("v1.10", "V1.1", "V1.10 ")) {
            String undecided = shop
                    .begin(Step.at(deployment.orders, "update edition set code = '" + similar + "' where id = 1"));
            assertThat(shop.scenario("", "Sessions.locked", "insert into edition (id, code) values (2, 'V1.10')"))
                    .as(similar).containsIgnoringCase("lock");
            assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        }
        assertThat(deployment.orders.column("select code from edition")).containsExactly("V1.10");
    }

    @Test
    void otherSpellingOfAPrimaryKeyIsLocked() throws Exception {
        start("at");
        if (dialect == Dialect.POSTGRESQL) {
            deployment.orders.execute(
                    "create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
        }
        deployment.orders.execute("create table entitlement (id varchar(9) collate "
                + (dialect == Dialect.POSTGRESQL ? "caseless" : "utf8mb4_general_ci") + " primary key, n int)",
                "insert into entitlement values ('A3', 1)");
        String undecided = shop.begin(Step.at(deployment.orders, "delete from entitlement where id = 'A3'"));

        assertThat(shop.scenario("", "Sessions.locked", "insert into entitlement (id, n) values ('a3', 2)"))
                .containsIgnoringCase("lock");

        assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select id from entitlement")).containsExactly("A3");
    }

    @Test
    void xaBranchLocksEachParentOfItsRows() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        start("xa");
        deployment.orders.execute("create table depot (id int primary key)",
                "insert into depot values (1), (2), (3), (4)",
                "create table crate (id int primary key, hidden int invisible, home int, target int, note int,"
                        + " foreign key (home) references depot (id), foreign key (target) references depot (id))",
                "insert into crate values (1, 1, 1, 0)");
        Map<String, List<String>> lockedDepots = Map.of(
                "insert into crate values (2, 1, 3, 4)", List.of("1", "3"),
                "insert into crate (id, target) values (2, 2), (3, null), (4, 4)", List.of("2", "4"),
                "insert into crate set id = 2, home = 3", List.of("3"),
                "bound: insert into crate (note, id, home, target) values (?, ?, ?, ?) | 1,2,3,null", List.of("3"),
                "bound: insert into crate (id, home) values (?, ?) | 2,4 | 3,2", List.of("2", "4"),
                "bound: update crate c set note = ?, c.`home` = ? where id = ? | 3,2,1", List.of("2"),
                "update crate set note = 1 where id = 1 and home = 1", List.of());

        for (String write : lockedDepots.keySet()) {
            String xid = shop.begin();
            assertThat(shop.scenario(xid, "Sessions.proxied", "begin", write, "commit")).as(write).isEmpty();
            List<String> depots = new ArrayList<>(List.of("1", "2", "3", "4"));
            depots.removeAll(deployment.orders.column("select id from depot for update skip locked"));
            shop.rollback(xid);
            assertThat(depots).as(write).isEqualTo(lockedDepots.get(write));
        }
        for (String opaque : List.of("insert into crate (id, home) values (2, 1 + 1)",
                "insert into crate (id, home) values (2, 1.2)", "update crate set home = home + 1 where id = 1",
                "replace into crate (id, home) values (2, 1)",
                "insert into crate (id) values (1) on duplicate key update home = 2")) {
            assertRefused("ends at the prepare", "begin", "select id from depot where id = 4 for update", opaque,
                    "commit");
        }
    }

    @Test
    void xaStatementMayInsertTheParentOfItsRow() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        start("xa");
        deployment.orders.execute(
                "create table folder (id int primary key, parent int, foreign key (parent) references folder (id))");

        assertCommits("insert into folder values (1, null), (2, 1)");
        assertThat(deployment.orders.column("select parent from folder where id = 2")).containsExactly("1");
    }

    @Test
    void violationAmongSeveralStatementsCounts() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");
        String insert = withId("insert into receipt (id, code) values (ID, ID)");
        assertRefused("has rejected a write", "begin", "plain: " + insert + "; " + insert, "commit");
    }

    @Test
    void overflowCountsAsAViolation() throws Exception {
        start("at");
        assertRefused("has rejected a write", account.update(Integer.MAX_VALUE));
    }

    @Test
    void constraintWithoutALockableValueNeedsADeclaration() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("at");
        deployment.orders.execute(
                "create table tenancy (id int primary key, since int, till int, exclude using gist (int4range(since, till) with &&))",
                "create table nickname (id int primary key, code int unique nulls not distinct)");

        assertRefused("could accept a write", "insert into tenancy (id, since, till) values (1, 1, 2)");
        assertRefused("could accept a write", "insert into nickname (id) values (1)");
    }

    @Test
    void partialExpressionAndPrefixKeysAreLocked() throws Exception {
        start("at");
        deployment.orders.execute("create table handle (id int primary key, code varchar(9), active int)",
                "create unique index handle_code on handle "
                        + (dialect == Dialect.POSTGRESQL ? "(left(code, 2)) where active = 1" : "(code(2))"),
                "insert into handle values (1, 'abc', 1)");
        String undecided = shop.begin(Step.at(deployment.orders, "delete from handle where id = 1"));

        assertThat(shop.scenario("", "Sessions.locked", "insert into handle (id, code, active) values (2, 'abd', 1)"))
                .containsIgnoringCase("lock");
        assertCommits("insert into handle (id, code, active) values (3, 'acd', 1)");
        assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select id from handle order by id")).containsExactly("1", "3");
    }

    @Test
    void rowsThatDependOnEachOtherAreRolledBack() throws Exception {
        start("at");
        deployment.orders.execute(
                "create table heading (id int primary key, parent int, place int unique, foreign key (parent) references heading (id))",
                "insert into heading values (1, null, 1), (2, null, 2), (3, null, 3)");
        String xid = shop.begin(Step.at(deployment.orders, "update heading set place = place - 1 where id < 4"),
                Step.at(deployment.orders,
                        "insert into heading (id, parent, place) values (6, null, 6), (4, 6, 4), (7, 4, 7), (5, 7, 5)"));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select place from heading order by id")).containsExactly("1", "2", "3");
    }
}
