package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A fenced method does not succeed after a write has missed its rows. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentFenceMissesIT extends FenceFixture {

    SeataAgentFenceMissesIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        start(dialect, Hibernate.V5);
    }

    @Test
    void tryThatReservesNothingGetsNoPhaseTwo() throws Exception {
        String declined = account.update(-500) + " and balance >= 500";
        for (String step : List.of(declined, "batch: " + declined, "exists: " + account.select() + " for update")) {
            assertRefused("has changed no row", "Fenced.reserving", step);
        }

        assertRefused("has changed no row", "Fenced.reserving", dialect == Dialect.POSTGRESQL
                ? "with fee as (select 1) update tally set id = id where id = 0"
                : "insert into account (id, balance) values ('" + account.id()
                        + "', 0) on duplicate key update id = values(id), balance = balance");
        if (dialect == Dialect.POSTGRESQL) {
            assertRefused("has changed no row", "Fenced.reserving", "select 1; " + declined);
        }
        String upsert = "insert into account (id, balance) values ('" + account.id() + "', 0) on ";
        for (String overwrite : dialect == Dialect.POSTGRESQL
                ? List.of("conflict (id) do update set balance = account.balance",
                        "conflict on constraint account_pkey do update set id = excluded.id, balance = excluded.balance")
                : List.of("duplicate key update account.id = account.id",
                        "duplicate key update balance = values(balance) + 7")) {
            assertRefused("has changed no row", "Fenced.reserving", upsert + overwrite);
        }
        commit("Fenced.reserving",
                upsert + (dialect == Dialect.POSTGRESQL ? "conflict (id) do update set" : "duplicate key update")
                        + " balance = account.balance + 1");
        commit("Fenced.reserving", declined, account.update(-6));
        commit("Fenced.reserving", "batch: " + account.update(-5));
        commit("Fenced.onConnection", declined);
        assertThat(account.balance()).isEqualTo(90);
    }

    @Test
    void severalStatementsDoNotHideADeclinedTry() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        assertRefused("has changed no row", "Fenced.reserving",
                "update tally set id = 1 where id = 0; delete from tally where id = 0");
    }

    @Test
    void confirmThatMissesItsReservationIsRepeated() throws Exception {
        String refusal = "has found no row to change";
        String miss = "update account set balance = 0 where id = 'of another tenant'";
        try (Application strict = startStrict("driver.repeatedConfirm=insert into tally values (7)")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), miss, account.update(5));
            assertThat(strict.commit(xid)).isEqualTo("Committed");
            assertThat(strict.output()).doesNotContain(refusal);

            for (String statement : List.of(miss, "insert into tally select id from tally where id = -1",
                    "select id from account where id = 'of another tenant' for update",
                    dialect == Dialect.POSTGRESQL
                            ? miss
                            : "select coalesce(sum(balance), 0) from account where id = 'absent' for update",
                    dialect == Dialect.POSTGRESQL
                            ? "with fee as (select 1) update tally set id = id where id = 0"
                            : "update account set id = null where id = '" + account.id() + "' /* caught */")) {
                int logged = strict.output().length();
                xid = strict.begin();
                strict.scenario(xid, "Fenced.confirming", account.update(5), statement);
                strict.commit(xid);
                assertThat(strict.output().substring(logged)).contains(refusal);
            }
        }
    }

    @Test
    void confirmThatOmitsAKeyOfItsTryCannotChangeOtherRows() throws Exception {
        Account other = dialect.database("orders").newAccount();
        String both = "update account set balance = balance + 1 where id in ('" + account.id() + "', '" + other.id()
                + "')";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=",
                "driver.repeatedConfirm=" + account.update(2))) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), both);
            strict.commit(xid);

            Eventually.eventually(() -> assertThat(strict.status(xid)).isEqualTo("Committed"));
            assertThat(strict.output()).contains("changes 2 rows of account instead of 1");
            assertThat(server.output()).contains("before you restart the process");
            assertThat(other.balance()).isEqualTo(100);
            assertThat(account.balance()).isEqualTo(107);
        }
    }

    @Test
    void phaseTwoThatMayHaveLostItsTryIsRepeated() throws Exception {
        String refusal = "has written nothing";
        try (Application strict = startStrict("holdfast.agent.actionsWithEmptyTry=")) {
            String repeated = strict.begin();
            strict.scenario(repeated, "Fenced.confirming", account.update(5), "select failure");
            strict.commit(repeated);
            assertThat(strict.output()).contains(refusal);
            assertThat(strict.status(repeated)).isNotEqualTo("Committed");

            // Its first attempt shows that the Confirm of this action has no work.
            String first = strict.begin();
            strict.scenario(first, "Fenced.execute", account.update(5));
            assertThat(strict.commit(first)).isEqualTo("Committed");
            Eventually.eventually(() -> assertThat(strict.status(repeated)).isEqualTo("Committed"));

            String declined = strict.begin();
            strict.scenario(declined, "Fenced.confirming", account.update(5) + " and balance < 0");
            strict.rollback(declined);
            assertThat(strict.status(declined)).isEqualTo("Rollbacked");

            int logged = strict.output().length();
            String cancelled = strict.begin();
            strict.scenario(cancelled, "Fenced.execute", account.update(5));
            strict.rollback(cancelled);
            assertThat(strict.output().substring(logged)).contains(refusal);
        }
    }

    @Test
    void tryCannotIgnoreAnUpdateThatHasMissedItsRow() throws Exception {
        String insertion = "insert into allotment (id) values ('" + account.id() + "')";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String ignored = strict.begin();
            assertThatThrownBy(() -> strict.scenario(ignored, "Fenced.execute", insertion,
                    account.update(-500) + " and balance >= 500"))
                    .hasMessageContaining("a write of account has failed or changed no row");
            assertThat(account.database().column("select id from allotment where id = '" + account.id() + "'"))
                    .isEmpty();

            String created = strict.begin();
            strict.scenario(created, "Fenced.execute",
                    "update allotment set owner = 'x' where id = '" + account.id() + "'",
                    insertion);
            assertThat(strict.commit(created)).isEqualTo("Committed");

            for (String guard : List.of(" and balance >= 500", " and balance = 500")) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", account.update(-500) + guard,
                        "insert into account values ('" + Database.newId() + "', 500)"))
                        .hasMessageContaining("a write of account has failed or changed no row");
            }
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute",
                    "delete from voucher where id = 'spent'", account.update(10)))
                    .hasMessageContaining("a write of voucher has failed or changed no row");
            String duplicate = dialect == Dialect.POSTGRESQL
                    ? insertion + " on conflict do nothing"
                    : insertion.replace("insert", "insert ignore");
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", account.update(-10), duplicate))
                    .hasMessageContaining("a write of allotment has failed or changed no row");
            String fresh = "('" + Database.newId() + "')";
            String pair = "update account set balance = 0 where id in ('" + account.id() + "', 'closed')";
            for (String partial : List.of(pair, account.update(-1) + " or id = 'closed'",
                    duplicate.replace("values ", "values " + fresh + ", "),
                    dialect == Dialect.POSTGRESQL
                            ? "insert into allotment (id) values " + fresh + "; " + account.update(-500)
                                    + " and balance >= 500"
                            : account.update(-1).replace("update", "update ignore"))) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", partial))
                        .hasMessageContaining("has failed or changed no row");
            }
            if (dialect == Dialect.POSTGRESQL) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute",
                        "insert into allotment (id) values ('" + Database.newId() + "')",
                        "insert into account values ('" + Database.newId() + "', 0), ('" + account.id()
                                + "', 0) on conflict (id)"
                                + " do update set balance = account.balance - 500 where account.balance >= 500"))
                        .hasMessageContaining("a write of account has failed or changed no row");
            }
        }
    }

    @Test
    void tryMayEnsureARowButNotOverwriteADuplicate() throws Exception {
        String insertion = "insert into account values ('" + account.id() + "', 0)";
        String duplicate = dialect == Dialect.POSTGRESQL
                ? insertion + " on conflict do nothing"
                : insertion.replace("insert", "insert ignore");
        String overwrite = "update account set balance = 7 where id = '" + account.id() + "'";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", duplicate, overwrite))
                    .hasMessageContaining("a write of account has failed or changed no row");

            strict.scenario(strict.begin(), "Fenced.execute", duplicate, account.update(1));
            strict.scenario(strict.begin(), "Fenced.execute", duplicate, overwrite + " and balance = 101");
            strict.scenario(strict.begin(), "Fenced.execute", duplicate, account.select() + " for update",
                    overwrite.replace("= 7", "= 8"));
            assertThat(account.balance()).isEqualTo(8);
        }
    }

    @Test
    void journalRowDoesNotHideAMissedReservation() throws Exception {
        String miss = "select id from %s where id = 'absent' for update";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String checked = strict.begin();
            strict.scenario(checked, "Fenced.confirming", account.update(5), miss.formatted("posting"),
                    "insert into posting values ('" + Database.newId() + "')");
            assertThat(strict.commit(checked)).isEqualTo("Committed");
            assertThat(strict.status(checked)).isEqualTo("Committed");

            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), miss.formatted("account"),
                    "insert into tally values (7)");
            strict.commit(xid);

            assertThat(strict.output()).contains("a query of account has found no row");
            assertThat(strict.status(xid)).isNotEqualTo("Committed");
        }
    }

    @Test
    void confirmCannotCatchTheFailureOfAQuery() throws Exception {
        assumeTrue(dialect.hasInnoDb(), "PostgreSQL aborts the transaction");
        String failing = "select absent from account where id = '" + account.id() + "' for update /* caught */";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String empty = strict.begin();
            strict.scenario(empty, "Fenced.confirming", account.update(5), failing);
            strict.commit(empty);
            assertThat(strict.output()).contains("has found no row to change");

            String partial = strict.begin();
            strict.scenario(partial, "Fenced.confirming", account.update(5), account.update(1), failing);
            strict.commit(partial);
            Eventually.eventually(() -> assertThat(strict.output()).contains("a query of account has failed"));
            assertThat(account.balance()).isEqualTo(110);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Fenced.confirmingBlindly", "Fenced.confirmingAlong"})
    void confirmThatIgnoresAFailedCallIsRepeated(String scenario) throws Exception {
        HttpServer failing = respondingWith(500);
        try (Application strict = startStrict()) {
            String xid = strict.begin();
            strict.scenario(xid, scenario, "http://127.0.0.1:" + failing.getAddress().getPort(),
                    account.update(5));
            strict.commit(xid);

            Eventually.eventually(() -> assertThat(strict.status(xid)).isEqualTo("Committed"));
            assertThat(strict.output()).contains("could count as final, although an HTTP POST");
            assertThat(account.balance()).isEqualTo(105);
        } finally {
            failing.stop(0);
        }
    }

    @Test
    void confirmWhoseOnlyWorkIsACallIsNotEmpty() throws Exception {
        HttpServer service = respondingWith(200);
        try (Application strict = startStrict()) {
            String written = strict.begin();
            strict.scenario(written, "Fenced.confirming", account.update(5), account.update(5));
            assertThat(strict.commit(written)).isEqualTo("Committed");

            String calling = strict.begin();
            strict.scenario(calling, "Fenced.confirmingBlindly", "http://127.0.0.1:" + service.getAddress().getPort());

            assertThat(strict.commit(calling)).isEqualTo("Committed");
            assertThat(strict.output()).doesNotContain("has written nothing");
        } finally {
            service.stop(0);
        }
    }

    private static HttpServer respondingWith(int status) throws IOException {
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                HttpHandlers.of(status, new Headers(), ""));
        service.start();
        return service;
    }

    @Test
    void confirmOfAWritingActionCannotBeEmpty() throws Exception {
        try (Application strict = startStrict()) {
            String written = strict.begin();
            strict.scenario(written, "Fenced.confirming", account.update(5), account.update(5));
            assertThat(strict.commit(written)).isEqualTo("Committed");

            String empty = strict.begin();
            strict.scenario(empty, "Fenced.execute", account.update(5));
            strict.commit(empty);

            assertThat(strict.output()).contains("has written nothing");
            assertThat(strict.status(empty)).isNotEqualTo("Committed");
        }
    }

    @Test
    void joinDoesNotHideAMissedRow() throws Exception {
        String legs = "(select '" + account.id() + "' as id, 500 as amount union all select 'closed', -500) leg";
        String transfer = dialect == Dialect.POSTGRESQL
                ? "update account set balance = balance + amount from " + legs + " where account.id = leg.id"
                : "update account join " + legs + " on account.id = leg.id set balance = balance + amount";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", transfer))
                    .hasMessageContaining("a write of account has failed or changed no row");
            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void guardInAnAssignmentDoesNotCountAsAChange() throws Exception {
        String debit = "update account set balance = case when balance >= 500 then balance - 500 else balance end"
                + " where id = '" + account.id() + "'";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", debit))
                    .hasMessageContaining("Put a guard into WHERE");
        }
    }

    @Test
    void partialFenceStillChecksItsCounts() throws Exception {
        String declined = account.update(-500) + " and balance >= 500";
        try (Application strict = startStrict("holdfast.agent.actionsWithPartialFence=fenced",
                "holdfast.agent.actionsWithOptionalUpdates=", "holdfast.agent.actionsWithEmptyTry=")) {
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", declined))
                    .hasMessageContaining("has changed no row");
            assertThatThrownBy(
                    () -> strict.scenario(strict.begin(), "Fenced.execute", declined, "insert into tally values (7)"))
                    .hasMessageContaining("a write of account has failed or changed no row");
        }
    }

    @Test
    void tryThatReturnsToASavepointGetsNoCancel() throws Exception {
        assertRefused("rolled back to a savepoint", "Fenced.execute", "savepoint attempt", account.update(5),
                "rollback to savepoint attempt");
    }

    @Test
    void waiverOfAnEmptyConfirmDoesNotCoverTheCancel() throws Exception {
        try (Application strict = startStrict("holdfast.agent.actionsWithEmptyConfirm=fenced",
                "holdfast.agent.actionsWithEmptyTry=")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.execute", account.update(5));

            strict.rollback(xid);

            assertThat(strict.output()).contains("list it in holdfast.agent.actionsWithEmptyCancel");
            assertThat(strict.status(xid)).isNotEqualTo("Rollbacked");
        }
    }

    @Test
    void confirmCannotIgnoreAnUpdateThatHasMissedItsRow() throws Exception {
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), account.update(-10),
                    "update account set balance = balance + 10 where id = 'closed'");

            strict.commit(xid);

            assertThat(strict.output())
                    .contains("the phase 2 of fenced has succeeded, although a write of account");
            assertThat(strict.status(xid)).isNotEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(105);
        }
    }
}
