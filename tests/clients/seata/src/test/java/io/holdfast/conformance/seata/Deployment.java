package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One server, a database server and their applications. Tests share them, because a process takes seconds to start. */
final class Deployment {

    private static final Map<Dialect, Deployment> SHARED = new EnumMap<>(Dialect.class);

    final Server server;
    final Database orders;
    final Database billing;

    final Dialect dialect;
    private final Map<String, Application> applications = new HashMap<>();

    private Deployment(Dialect dialect) throws Exception {
        this.dialect = dialect;
        server = Server.launch();
        orders = dialect.database("orders");
        billing = dialect.database("billing");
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

    /** The shared application with AT data sources and all actions that its version supports. */
    Application shop() throws Exception {
        return shared("shop", "driver.mode=at",
                "driver.actions=Stock,Payment" + (ClientVersion.SELECTED.isAtLeast("1.5") ? ",Receipt" : "")
                        + (ClientVersion.SELECTED.isAtLeast("2.6") ? ",Booking" : ""));
    }

    /** The shared application with XA data sources and a TCC action. */
    Application bank() throws Exception {
        return shared("bank", "driver.mode=xa", "driver.actions=Stock");
    }

    /** The shared application with a state machine engine, which registers each state as a branch. */
    Application agency() throws Exception {
        return shared("agency", stateMachines(300_000, true));
    }

    /** The properties of an application with a state machine engine. */
    static String[] stateMachines(int timeoutMillis, boolean registersBranches) {
        return new String[]{"driver.machines=" + Workspace.DRIVER.toUri() + "*.json",
                "driver.machineTimeoutMillis=" + timeoutMillis,
                "client.rm.sagaBranchRegisterEnable=" + registersBranches};
    }

    private Application shared(String name, String... properties) throws Exception {
        Application application = applications.get(name);
        if (application == null) {
            application = start(name, properties);
            applications.put(name, application);
        }
        server.awaitReady();
        return application;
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
