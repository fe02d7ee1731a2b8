package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A fenced method relies only on the rows that it has locked. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentFenceLocksIT extends FenceFixture {

    SeataAgentFenceLocksIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        start(dialect, Hibernate.V5);
    }

    @Test
    void lockCoversOnlyTheTablesThatItOwns() throws Exception {
        assertRefused("allotment is read without a lock", "Fenced.execute", account.select() + " for update",
                "select count(*) from allotment", account.update(5));
        String posting = "insert into posting values ('" + account.id() + "')";
        assertRefused("without the lock of its owner", "Fenced.execute", posting, account.update(5));
        commit("Fenced.execute", account.update(5), posting);
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void unmanagedTableStillNeedsItsLock() throws Exception {
        try (Application strict = startStrict("holdfast.agent.unlockedTables=",
                "holdfast.agent.unmanagedTables=account")) {
            assertThatThrownBy(
                    () -> strict.scenario(strict.begin(), "Fenced.execute", account.select(), account.update(-80)))
                    .hasMessageContaining("is read without a lock");
        }
    }

    @Test
    void missingOwnerCoversNothing() throws Exception {
        String lock = account.select() + " for update";
        String missing = "select balance from account where id = 'missing' for update";
        String posting = "insert into posting values ('" + account.id() + "')";
        assertRefused("has found no row to lock", "Fenced.execute", lock, missing, posting);
        assertRefused("has found no row to lock", "Fenced.execute", missing, lock, posting);
        if (dialect.hasInnoDb()) {
            assertRefused("has an aggregate", "Fenced.execute", missing.replace("balance", "max(balance)"), posting);
        }
        commit("Fenced.execute", missing, "insert into account values ('" + Database.newId() + "', 0)", posting);
    }

    @Test
    void lockMustReachTheTable() throws Exception {
        for (String query : List.of("with own as (%s) select balance from own for update", "select (%s) for update",
                "select balance from (%s limit 1) own for update")) {
            assertRefused("is read without a lock", "Fenced.execute", query.formatted(account.select()),
                    account.update(5));
        }
        account.database().execute(
                "create view available as select id, balance - (select count(*) from allotment) as amount from account");
        try {
            Eventually.eventually(() -> assertRefused("is a view", "Fenced.execute",
                    "select amount from available where id = '" + account.id() + "' for update", account.update(0)));
        } finally {
            account.database().execute("drop view available");
        }
    }

    @Test
    void refusalOfAWritingQueryNamesItsRemedy() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        assertRefused("Use a plain INSERT, UPDATE or DELETE", "Fenced.execute",
                "with own as (" + account.update(5) + " returning id) select id from own");
    }

    @Test
    void searchDoesNotProtectAWrite() throws Exception {
        String insert = "insert into allotment values ('" + account.id() + "', 'a')";
        String search = "select id from allotment where owner = 'a' for update";
        for (String write : List.of(insert, "update allotment set owner = 'a' where id = ''")) {
            assertRefused("is searched before a write", "Fenced.execute", account.update(5), search, write);
        }
        assertRefused("is searched after an insertion", "Fenced.execute", account.update(5), insert, search);
        commit("Fenced.execute", "select id from allotment where id = '" + account.id() + "' for update", insert);
        commit("Fenced.execute", search, "delete from allotment where owner = 'a'", account.update(5));
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void insertionAfterAMissCannotIgnoreADuplicate() throws Exception {
        account.database().execute("insert into allotment values ('" + account.id() + "', 'a')");
        String miss = "select id from allotment where id = 'absent' for update";
        String row = " into allotment values ('" + account.id() + "', 'b')";
        for (String insertion : dialect == Dialect.POSTGRESQL
                ? List.of("insert" + row + " on conflict do nothing",
                        "insert" + row + " on conflict (id) do update set owner = 'b'")
                : List.of("insert ignore" + row, "replace" + row)) {
            assertRefused("ignores a duplicate", "Fenced.execute", miss, insertion, account.update(5));
        }
        assertRefused("ignores a duplicate", "Fenced.execute", "update allotment set owner = 'b' where id = 'absent'",
                "insert" + row + (dialect == Dialect.POSTGRESQL
                        ? " on conflict (id) do update set owner = excluded.owner"
                        : " on duplicate key update owner = values(owner)")
                        + ", id = concat(length(allotment.id) + 1)");
    }
}
