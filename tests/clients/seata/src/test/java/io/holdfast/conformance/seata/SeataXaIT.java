package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** XA branches in two databases. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataXaIT {

    private static final Map<Dialect, Application> BANKS = new EnumMap<>(Dialect.class);

    private final Dialect dialect;
    private final Deployment deployment;
    private final Application bank;
    private final Account payer;
    private final Account payee;

    SeataXaIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        Application running = BANKS.get(dialect);
        bank = running == null ? deployment.start("bank", "driver.mode=xa") : running;
        BANKS.put(dialect, bank);
        payer = deployment.orders.newAccount();
        payee = deployment.billing.newAccount();
    }

    @AfterAll
    static void stopBanks() {
        BANKS.values().forEach(Application::close);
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
        assertThat(deployment.server.output().contains(xid + ":late:"))
                .isEqualTo(dialect.hasInnoDb() && !ClientVersion.SELECTED.isAtLeast("1.5"));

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
    void branchThatPostgresqlHasDiscardedIsFlaggedAlthoughItsCommitWasRepeated() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL && ClientVersion.SELECTED.isAtLeast("1.5"));
        String xid = bank.begin();
        try (Application branch = deployment.start("careless", "driver.mode=xa")) {
            branch.join(xid, Step.of("xaAfterCaughtError", deployment.orders, payer.update(-30)));
        }
        bank.join(xid, payee.addWithXa(30));
        // A connection that is lost during the first call leaves open whether it has committed.
        try (RawClient lost = RawClient.java(deployment.server, "careless").offer(resourceOfFirstBranch(xid))) {
            lost.send(Requests.commit(xid));
            lost.nextCall();
        }

        try (Application _ = deployment.start("careless", "driver.mode=xa")) {
            eventually(Duration.ofMinutes(3), () -> assertThat(deployment.server.get("transactions/" + xid).toString())
                    .contains("is blocked", "never prepared"));
        }
        eventually(() -> assertEndedWith(100, 130));
        assertThat(deployment.server.output().lines())
                .anyMatch(line -> line.contains("branch is blocked") && line.contains(xid));
    }

    @Test
    void slowFailureThatMayHaveAbandonedItsPrepareIsFlagged() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        String xid = bank
                .begin(Step.of("xaRolledBack", deployment.orders, "do $$ begin perform pg_sleep(1.1); end $$"));
        String branchId = deployment.server.get("transactions/" + xid).findPath("branchId").asText();
        bank.rollback(xid);

        eventually(() -> assertThat(deployment.server.get("transactions/" + xid + ":late:" + branchId).toString())
                .contains("its prepare can still complete"));
    }

    @Test
    void secondBranchThatCannotSeeTheFirstIsRefused() throws Exception {
        Account neighbor = deployment.orders.newAccount();

        assertThatThrownBy(() -> bank.transactional(payer.addWithXa(-30), neighbor.addWithXa(30)))
                .hasMessageContaining("xa-visibility");

        eventually(() -> assertEndedWith(100, 100));
        assertThat(neighbor.balance()).isEqualTo(100);
    }

    private String resourceOfFirstBranch(String xid) throws Exception {
        return deployment.server.get("transactions/" + xid).findPath("resource").path("id").asText();
    }

    // Weakness 14
    @Test
    void reportedFailureOfOneBranchFailsTheCommit() throws Exception {
        String xid = bank.begin(payer.addWithXa(-30), Step.of("xaRolledBack", deployment.billing, payee.update(30)));

        assertThatThrownBy(() -> bank.commit(xid)).hasMessageContaining("Failed to report global commit");

        eventually(() -> assertEndedWith(100, 100));
        eventually(() -> assertThat(bank.status(xid)).isEqualTo("Rollbacked"));
        eventually(() -> assertThat(deployment.server.output()).contains(xid + ":late:"));
    }

    @Test
    void unsafeClientIsRefusedByDefault() throws Exception {
        boolean isRecent = ClientVersion.SELECTED.isAtLeast("2.4");

        try (Server strict = Server.launch("{}");
                Application unsafe = new Application(ClientVersion.SELECTED, "unsafe", dialect, List.of(strict),
                        "driver.mode=xa")) {
            assertThatThrownBy(() -> unsafe.transactional(payer.addWithXa(-30)))
                    .hasMessageContaining(isRecent ? "xa-prepare-on-close" : "legacy-xa");
        }
        assertEndedWith(100, 100);
    }
}
