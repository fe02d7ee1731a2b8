package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** One XA data source of an application, as the driver's {@code XaScripts} operates it. */
record XaClient(Application application, Dialect dialect, Database database) {

    XaClient {
        application.scenario("", "XaScripts.use", database.name());
    }

    /** Returns a line for each failed step and each row of a query. */
    String run(String xid, String... steps) {
        return application.scenario(xid, "XaScripts.run", steps);
    }

    /** Fails if a branch is left, or if a connection of the pool is missing, is broken or swallows a write. */
    void assertClean() throws Exception {
        eventually(() -> assertThat(dialect.preparedTransactions()).isEmpty());
        Account first = database.newAccount();
        Account second = database.newAccount();
        application.scenario("", "XaScripts.onEachConnection", first.update(1), second.update(1));
        assertThat(first.balance() + second.balance()).as("the writes of other requests").isEqualTo(202);
    }
}
