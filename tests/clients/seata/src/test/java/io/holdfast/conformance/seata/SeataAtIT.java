package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Commit and rollback of AT branches. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAtIT {

    private final Deployment deployment;
    private final Application shop;
    private final Account account;

    SeataAtIT(Dialect dialect) throws Exception {
        deployment = Deployment.on(dialect);
        shop = deployment.shop();
        account = deployment.orders.newAccount();
    }

    // Scenario 10
    @Test
    void commitKeepsTheDataAndDeletesTheUndoLog() throws Exception {
        String xid = shop.begin(account.add(5));
        assertThat(deployment.orders.undoLogs(xid)).hasSize(1);

        assertThat(shop.commit(xid)).isEqualTo("Committed");

        eventually(() -> assertThat(deployment.orders.undoLogs(xid)).isEmpty());
        assertThat(account.balance()).isEqualTo(105);
    }

    // Scenario 11
    @Test
    void rollbackUndoesInsertUpdateAndDeleteInTwoDatabases() throws Exception {
        String xid = shop.begin();
        List<Database> databases = List.of(deployment.orders, deployment.billing);
        String rows = "select concat(id, ' ', balance) from account order by id";
        List<List<String>> before = new ArrayList<>();
        for (Database database : databases) {
            Account updated = database.newAccount();
            Account deleted = database.newAccount();
            before.add(database.column(rows));
            shop.join(xid, Step.of("atTransaction", database,
                    "insert into account (id, balance) values ('" + Database.newId() + "', 1)", updated.update(5),
                    "delete from account where id = '" + deleted.id() + "'"));
            assertThat(database.column(rows)).isNotEqualTo(before.getLast());
        }

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");

        assertThat(List.of(deployment.orders.column(rows), deployment.billing.column(rows))).isEqualTo(before);
    }

    // Scenario 12; weakness 3
    @Test
    void branchesOnOneRowRollBackNewestFirst() throws Exception {
        String xid = shop.begin(account.add(1), account.add(2), account.add(4));
        assertThat(account.balance()).isEqualTo(107);

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");

        assertThat(account.balance()).isEqualTo(100);
    }

    // Scenario 18
    @Test
    void foreignWriteBlocksTheRollbackUntilItIsRepaired() throws Exception {
        String xid = blockedRollback();

        deployment.orders.execute(account.update(-1_000));
        assertThat(deployment.server.post("transactions/" + xid + "/operator/retry", Map.of())).isEqualTo(200);

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
        eventually(() -> shop.transactional(account.add(1)));
        assertThat(account.balance()).isEqualTo(101);
    }

    // Weakness 8
    @Test
    void settlingABlockedRollbackReleasesItsLocks() throws Exception {
        String xid = blockedRollback();

        assertThat(deployment.server.post("transactions/" + xid + "/operator/settle",
                Map.of("reason", "repaired manually", "confirmGid", xid))).isEqualTo(200);

        shop.transactional(account.add(1));
        assertThat(account.balance()).isEqualTo(1_106);
    }

    private String blockedRollback() throws Exception {
        String xid = shop.begin(account.add(5));
        deployment.orders.execute(account.update(1_000));
        // Older clients report a foreign write like a temporary failure.
        boolean isBlocked = ClientVersion.SELECTED.isAtLeast("1.6");
        assertThat(shop.rollback(xid)).isEqualTo(isBlocked ? "RollbackFailed" : "RollbackRetrying");
        assertThatThrownBy(() -> shop.transactional(account.add(1))).hasMessageContaining("Lock");
        assertThat(account.balance()).isEqualTo(1_105);
        assertThat(deployment.server.get("locks").toString()).contains(xid);
        if (isBlocked) {
            assertThat(deployment.server.needingAttention()).contains(xid);
        }
        return xid;
    }

    // Scenario 20; weakness 6
    @Test
    void localCommitThatWasReportedAsFailedIsUndone() throws Exception {
        String xid = shop.begin();
        assertThatThrownBy(() -> shop.join(xid, Step.of("atUnacknowledged", deployment.orders, account.update(5))))
                .hasMessageContaining("acknowledgement");
        assertThat(account.balance()).isEqualTo(105);

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void anotherApplicationWithTheSameUrlRollsBackTheBranchOfOneThatIsGone() throws Exception {
        String xid = shop.begin();
        try (Application retired = deployment.start("retired", "driver.mode=at")) {
            retired.join(xid, account.add(5));
        }

        shop.rollback(xid);

        eventually(() -> assertThat(shop.status(xid)).isEqualTo("Rollbacked"));
        assertThat(account.balance()).isEqualTo(100);
    }
}
