package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One server, a database server and their applications. Tests share them, because a process takes seconds to start. */
final class Deployment {

    private static final Map<Dialect, Deployment> SHARED = new EnumMap<>(Dialect.class);

    final Server server;
    final Database orders;
    final Database billing;

    final Dialect dialect;
    private @Nullable Application shop;

    private Deployment(Dialect dialect) throws Exception {
        this.dialect = dialect;
        server = launchServer();
        orders = dialect.database("orders");
        billing = dialect.database("billing");
    }

    static Server launchServer() throws IOException {
        return Server.launch(
                "seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, legacy-xa, xa-prepare-on-close, xa-running-rollbacks, xa-mysql-urls,"
                        + " legacy-postgres, locking-reads, state-machines, legacy-state-machines, shared-expressions, state-machine-timeouts, unlisted-aliases, table-aliases]");
    }

    static Deployment on(Dialect dialect) throws Exception {
        Deployment deployment = SHARED.get(dialect);
        if (deployment == null) {
            deployment = new Deployment(dialect);
            SHARED.put(dialect, deployment);
        }
        deployment.server.revive();
        return deployment;
    }

    /** The shared application, with AT data sources and all actions that its version supports. */
    Application shop() throws Exception {
        if (shop == null) {
            shop = start("shop", "driver.mode=at",
                    "driver.actions=Stock,Payment" + (ClientVersion.SELECTED.isAtLeast("1.5") ? ",Receipt" : "")
                            + (ClientVersion.SELECTED.isAtLeast("2.6") ? ",Booking" : ""));
        }
        server.awaitReady();
        return shop;
    }

    /** Starts an application that the caller closes. */
    Application start(String name, String... properties) throws Exception {
        return new Application(ClientVersion.SELECTED, name, dialect, List.of(server), properties);
    }

    /** An idle client can take a minute to reconnect, so this gives the shop some work. */
    void killAndRestartServer() throws Exception {
        server.killAndRestart();
        Application application = shop();
        Account account = orders.newAccount();
        eventually(() -> application.transactional(account.add(1)));
    }
}
