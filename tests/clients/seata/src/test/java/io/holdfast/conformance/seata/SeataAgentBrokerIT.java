package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The agent with the clients of message brokers. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentBrokerIT {

    static final List<String> CLIENTS = List.of("kafka", "rabbitExchange", "rabbitQueue", "rocket", "jms");

    private static final String REFUSED = "a message to orders would survive a rollback";

    private final Application shop = Deployment.on(Dialect.POSTGRESQL).start("producer", Application.WITH_AGENT,
            "driver.mode=at", "holdfast.agent.unmanagedTopics=audit", "--class-path=" + compileProducers());

    SeataAgentBrokerIT() throws Exception {
    }

    private static String compileProducers() throws Exception {
        ClientVersion client = ClientVersion.SELECTED;
        Path directory = Files.createDirectories(Workspace.BUILD.resolve("brokers").resolve(client.number()));
        String libraries = String.join(File.pathSeparator, client.classPath(),
                Libraries.resolve("brokers/clients.xml", directory.resolveSibling("classpath.txt")),
                Workspace.DRIVER.toString());
        return client.compile(directory, libraries, "brokers/*.java", source -> source) + File.pathSeparator
                + libraries;
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void messageOfATransactionOrItsTaskIsRefused(String client) {
        for (String thread : List.of("", "pool ")) {
            String xid = shop.begin();
            assertThat(shop.scenario(xid, "Handoffs.run", thread + "publish:" + client + ":orders", ""))
                    .contains(REFUSED);
            assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining(REFUSED);
        }
    }

    @Test
    void confirmWhoseMessageIsNotAcknowledgedIsRepeated() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"), "older clients lack the fence");
        Database orders = Dialect.POSTGRESQL.database("orders");
        Account account = orders.newAccount();
        orders.execute(Database.FENCE_TABLE);
        try (Application confirming = Deployment.on(Dialect.POSTGRESQL).start("confirming", Application.WITH_AGENT,
                "driver.actions=Fenced", "--class-path=" + compileProducers())) {
            String xid = confirming.begin();
            confirming.scenario(xid, "Fenced.confirmingAlong", "publish:kafka:orders", account.update(5));
            confirming.commit(xid);

            eventually(() -> assertThat(confirming.status(xid)).isEqualTo("Committed"));
            assertThat(confirming.output()).contains("has not acknowledged a message to orders");
            assertThat(account.balance()).isEqualTo(105);
        } finally {
            orders.execute("drop table tcc_fence_log");
        }
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void independentMessagesAreAllowed(String client) {
        String xid = shop.begin();
        for (String route : List.of("publish:%s:audit", "NOT_SUPPORTED publish:%s:orders", "TCC publish:%s:orders")) {
            assertThat(shop.scenario(xid, "Handoffs.run", route.formatted(client), "")).isEqualTo("done");
        }
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }
}
