package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** The agent with results that report a failure in place of an exception. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentResultsIT {

    static final List<String> TRANSPORTS = List.of("http", "router", "dubbo", "injvm", "netty");

    private static final String REASON = "has returned a failure as a java.util.HashMap";

    private final Deployment deployment = Deployment.on(Dialect.POSTGRESQL);
    private final String classPath = "--class-path=" + SeataAgentRpcIT.compileCalls();
    private final Application shop = start("results");
    private Account account;

    SeataAgentResultsIT() throws Exception {
    }

    @BeforeEach
    void openAccount() throws Exception {
        account = deployment.orders.newAccount();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @ParameterizedTest
    @FieldSource("TRANSPORTS")
    void ignoredFailureOfAServiceIsAVeto(String transport) throws Exception {
        String xid = shop.begin(account.add(5));

        assertThat(shop.scenario(xid, "Declines.fromService", transport, "500")).contains("sold out");

        assertVetoed(shop, xid, REASON);
    }

    @ParameterizedTest
    @FieldSource("TRANSPORTS")
    void successOfAServiceCommits(String transport) throws Exception {
        String xid = shop.begin();
        shop.scenario(xid, "Declines.fromService", transport, "200", account.update(5));

        assertThat(shop.commit(xid)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(105);
    }

    @ParameterizedTest
    @CsvSource({"catches, has replaced the failure", "replaces, has replaced the failure",
            "skips, instead of the handler"})
    void filterOfARouterCannotHideAFailure(String usage, String reason) throws Exception {
        String xid = shop.begin(account.add(5));

        shop.scenario(xid, "Declines.fromRouterFilter", usage);

        assertVetoed(shop, xid, reason);
    }

    @Test
    void filterOfARouterCanReportAFailure() throws Exception {
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "Declines.fromRouterFilter", "reports")).isEqualTo("later");

        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    @Test
    void waiverAdmitsOnlyAFailureWithoutWrites() throws Exception {
        try (Application tolerant = start("tolerant", "holdfast.agent.acceptRejectedCalls=true")) {
            for (String transport : TRANSPORTS) {
                String rejected = tolerant.begin();
                tolerant.scenario(rejected, "Declines.fromService", transport, "500");
                assertThat(tolerant.commit(rejected)).isEqualTo("Committed");

                String written = tolerant.begin();
                tolerant.scenario(written, "Declines.fromService", transport, "500", account.update(5));
                assertVetoed(tolerant, written, "after it has committed a branch");
            }
        }
    }

    @Test
    void launcherReturnsAFailureOnlyBeforeItsWrites() throws Exception {
        assertThat(shop.scenario("", "Declines.fromMethod", "500", account.select() + " for update"))
                .contains("sold out");

        assertThatThrownBy(() -> shop.scenario("", "Declines.fromMethod", "500", account.update(5)))
                .hasMessageContaining(REASON);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));

        shop.scenario("", "Declines.fromMethod", "0", account.update(5));
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void failureOfAParticipantAfterItsWriteIsAVeto() throws Exception {
        String xid = shop.begin();
        shop.scenario(xid, "Declines.fromMethod", "500", account.update(5));

        assertVetoed(shop, xid, REASON);
    }

    @Test
    void failureOfAnActionIsAVeto() throws Exception {
        String accepted = shop.begin();
        shop.scenario(accepted, "Declines.fromAction", "200");
        assertThat(shop.commit(accepted)).isEqualTo("Committed");

        String declined = shop.begin();
        shop.scenario(declined, "Declines.fromAction", "500");
        assertVetoed(shop, declined, "the action declines " + REASON);
    }

    private Application start(String name, String... waivers) throws Exception {
        return deployment.start(name,
                Stream.concat(Stream.of(Application.WITH_AGENT, "driver.mode=at", classPath,
                        "driver.actions=Declarations" + (waivers.length == 0 ? ",Declines" : "")), Stream.of(waivers))
                        .toArray(String[]::new));
    }

    private void assertVetoed(Application launcher, String xid, String reason) {
        assertThatThrownBy(() -> launcher.commit(xid)).hasMessageContaining(reason);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }
}
