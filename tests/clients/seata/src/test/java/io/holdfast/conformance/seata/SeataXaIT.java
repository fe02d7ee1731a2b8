package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** XA branches in two databases. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataXaIT {

    private final Dialect dialect;
    private final Deployment deployment;
    private final Application bank;
    private final Account payer;
    private final Account payee;

    SeataXaIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        bank = deployment.bank();
        payer = deployment.orders.newAccount();
        payee = deployment.billing.newAccount();
    }

    private String preparedTransfer() throws Exception {
        String xid = bank.begin(payer.addWithXa(-30), payee.addWithXa(30));
        assertThat(dialect.preparedTransactions()).hasSize(2);
        return xid;
    }

    private void assertEndedWith(int payerBalance, int payeeBalance) throws Exception {
        assertThat(dialect.preparedTransactions()).isEmpty();
        assertThat(List.of(payer.balance(), payee.balance())).containsExactly(payerBalance, payeeBalance);
    }

    // Scenario 22
    @Test
    void commitCompletesBothBranches() throws Exception {
        assertThat(bank.commit(preparedTransfer())).isEqualTo("Committed");

        assertEndedWith(70, 130);
    }

    // Scenario 22
    @Test
    void rollbackUndoesBothBranches() throws Exception {
        String xid = preparedTransfer();

        assertThat(bank.rollback(xid)).isEqualTo("Rollbacked");

        assertEndedWith(100, 100);
    }

    // Scenario 22
    @Test
    void preparedBranchesCommitAfterAServerKill() throws Exception {
        String xid = preparedTransfer();

        deployment.killAndRestartServer();

        eventually(() -> assertThat(bank.commit(xid)).isIn("Committed", "CommitRetrying"));
        // An idle client can take a minute to reconnect its resources.
        eventually(Duration.ofMinutes(2), () -> assertEndedWith(70, 130));
    }

    @Test
    void restartedParticipantCommitsItsPreparedBranches() throws Exception {
        String xid = bank.begin();
        try (Application branch = deployment.start("branch", "driver.mode=xa")) {
            branch.join(xid, payer.addWithXa(-30), payee.addWithXa(30));
        }
        try (Application _ = deployment.start("branch", "driver.mode=xa")) {
            assertThat(bank.commit(xid)).isEqualTo("Committed");
        }

        assertEndedWith(70, 130);
    }

    @Test
    void branchThatPostgresqlHasDiscardedFlagsItsTransaction() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL, "only PostgreSQL discards a transaction after an error");
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"), "older clients do not report a missing branch");
        String xid = bank.begin(payee.addWithXa(30),
                Step.of("xaAfterCaughtError", deployment.orders, payer.update(-30)));

        assertThatThrownBy(() -> bank.commit(xid)).isInstanceOf(ClientException.class);

        eventually(() -> assertThat(deployment.server.needingAttention()).contains(xid));
        assertEndedWith(100, 130);
    }

    @Test
    void twoBranchesInOneDatabaseCommitWithAnAction() throws Exception {
        assumeFalse(dialect == Dialect.MARIADB, "with MySQL's driver, the client reuses a prepared connection");
        Account neighbor = deployment.orders.newAccount();
        Order order = deployment.orders.newOrder();

        bank.transactional(payer.addWithXa(-30), order.action("stock"), neighbor.addWithXa(30));

        assertEndedWith(70, 100);
        assertThat(neighbor.balance()).isEqualTo(130);
        assertThat(order.effects()).containsExactly("try stock", "confirm stock");
    }

    @Test
    void branchThatOnlyReadsIsCompleted() throws Exception {
        String xid = bank.begin(Step.of("xa", deployment.orders, payer.select()), payee.addWithXa(30));

        assertThat(bank.commit(xid)).isEqualTo("Committed");

        assertEndedWith(100, 130);
    }

    @Test
    void restCommitsAfterABranchWasRolledBackLocally() throws Exception {
        String xid = bank.begin(payer.addWithXa(-30), Step.of("xaRolledBack", deployment.billing, payee.update(30)));

        assertThat(bank.commit(xid)).isEqualTo("Committed");

        assertEndedWith(70, 100);
    }

    // Weakness 14
    @Test
    void failedPrepareFailsTheCommit() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL, "only PostgreSQL refuses to prepare with a temporary table");
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.7"), "older clients report it like a local rollback");
        String xid = bank.begin(payer.addWithXa(-30));
        assertThatThrownBy(() -> bank.join(xid,
                Step.of("xa", deployment.billing, payee.update(30) + "; create temporary table scratch (id int)")))
                .hasMessageContaining("prepare");

        assertThatThrownBy(() -> bank.commit(xid)).isInstanceOf(ClientException.class);

        eventually(() -> assertEndedWith(100, 100));
    }
}
