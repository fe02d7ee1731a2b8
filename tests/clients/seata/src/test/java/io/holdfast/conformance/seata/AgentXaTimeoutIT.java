package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The most damaging defect of the client's XA mode. {@link AgentXaIT} has the other cases. */
class AgentXaTimeoutIT {

    private static final int TIMEOUT_MILLIS = 3_000;

    @Test
    void timeoutOfARunningBranchCommitsNoPartOfIt() throws Exception {
        Deployment deployment = Deployment.on(Dialect.MARIADB);
        try (Application bank = deployment.start("repaired-bank", Application.WITH_AGENT)) {
            XaClient client = new XaClient(bank, deployment.dialect, deployment.orders);
            Account account = deployment.orders.newAccount();
            String first = bank.begin();
            client.run(first, "open", account.update(1), "close");
            assertThat(bank.commit(first)).isEqualTo("Committed");

            String xid = bank.begin(TIMEOUT_MILLIS);
            client.run(xid, "open", "begin", account.update(-10));
            eventually(() -> assertThat(bank.status(xid)).isIn("TimeoutRollbacked", "Finished"));

            assertThat(client.run(xid, account.update(20), "commit", "close")).contains("failed");
            assertThat(account.balance()).isEqualTo(101);
            client.assertClean();
        }
    }
}
