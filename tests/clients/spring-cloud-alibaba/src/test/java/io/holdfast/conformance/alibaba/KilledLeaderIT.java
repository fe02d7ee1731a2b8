package io.holdfast.conformance.alibaba;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.testkit.component.RNacosServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two services with Feign and AT move money between their databases while Holdfast's leader is killed. */
@Tag("nightly")
class KilledLeaderIT {

    private static final int TRANSFERS_PER_PHASE = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final int payerPort = FreePort.choose();
    private final int payeePort = FreePort.choose();

    KilledLeaderIT() throws IOException {
    }

    private interface ClientOptions {
        List<String> of(HoldfastCluster cluster);
    }

    @Test
    void moneyIsConservedWithNacos() throws Exception {
        try (RNacosServer nacos = RNacosServer.start()) {
            List<String> options = new ArrayList<>(
                    List.of("--seata.registry.type=nacos", "--seata.registry.nacos.group=SEATA_GROUP",
                            "--spring.cloud.nacos.discovery.ip=127.0.0.1"));
            for (String prefix : List.of("--seata.registry.nacos.", "--spring.cloud.nacos.discovery.")) {
                options.addAll(List.of(prefix + "server-addr=" + nacos.address(),
                        prefix + "username=" + RNacosServer.USER, prefix + "password=" + RNacosServer.PASSWORD));
            }
            conservesMoney(List.of("--seata-registry", nacos.url()), cluster -> options);
        }
    }

    @Test
    void moneyIsConservedWithAListOfAddresses() throws Exception {
        conservesMoney(List.of(), cluster -> List.of("--seata.service.grouplist.default=" + cluster.grouplist(),
                "--spring.cloud.nacos.discovery.enabled=false",
                "--spring.cloud.discovery.client.simple.instances.payee[0].uri=http://127.0.0.1:" + payeePort));
    }

    private void conservesMoney(List<String> serverOptions, ClientOptions clientOptions) throws Exception {
        MariaDbServer.require();
        try (MariaDbServer mariaDb = MariaDbServer.start(); OwnSite site = OwnSite.create("alibaba")) {
            JavaProcesses processes = new JavaProcesses(site);
            try {
                HoldfastCluster cluster = new HoldfastCluster(processes, serverOptions);
                BankDatabase payer = BankDatabase.create(mariaDb.url("payer"));
                BankDatabase payee = BankDatabase.create(mariaDb.url("payee"));
                cluster.awaitReady();
                List<Process> services = List.of(
                        processes.service("payer", options("payer", payerPort, payer, clientOptions.of(cluster))),
                        processes.service("payee", options("payee", payeePort, payee, clientOptions.of(cluster))));
                Set<Long> acknowledged = transferAndKillLeader(cluster, services);
                awaitNothingUnfinished(processes, cluster, payer, payee);
                verify(payer, payee, acknowledged);
            } catch (Exception | AssertionError e) {
                processes.printLogs("n1", "n2", "n3", "payer", "payee");
                throw e;
            }
        }
    }

    private static List<String> options(String name, int port, BankDatabase database, List<String> discovery) {
        List<String> options = new ArrayList<>(List.of("--spring.application.name=" + name,
                "--server.address=127.0.0.1", "--server.port=" + port, "--spring.datasource.url=" + database.url(),
                "--seata.tx-service-group=bank", "--seata.service.vgroup-mapping.bank=default",
                "--spring.cloud.loadbalancer.cache.enabled=false", "--logging.level.root=warn"));
        options.addAll(discovery);
        return options;
    }

    private Set<Long> transferAndKillLeader(HoldfastCluster cluster, List<Process> services)
            throws InterruptedException {
        try (Transfers transfers = new Transfers(payerPort)) {
            awaitMore(transfers, services);
            cluster.killLeader();
            awaitMore(transfers, services);
            return transfers.acknowledged();
        }
    }

    private static void awaitMore(Transfers transfers, List<Process> services) {
        int wanted = transfers.acknowledged().size() + TRANSFERS_PER_PHASE;
        await().atMost(TIMEOUT).failFast("a service has exited", () -> !services.stream().allMatch(Process::isAlive))
                .until(() -> transfers.acknowledged().size() >= wanted);
    }

    private static void awaitNothingUnfinished(JavaProcesses processes, HoldfastCluster cluster, BankDatabase payer,
            BankDatabase payee) throws IOException, InterruptedException {
        int code = processes.holdfast("check", List.of("seata", "check", "--to", "seata", "--before-stop", "--wait",
                "2min", "--server", cluster.url(), "--database", payer.url(), "--database", payee.url())).waitFor();
        assertThat(code).as(Files.readString(processes.site().log("check"))).isZero();
    }

    private static void verify(BankDatabase payer, BankDatabase payee, Set<Long> acknowledged) {
        String bookings = "select id from booking order by id";
        assertThat(payer.column(bookings)).isEqualTo(payee.column(bookings)).containsAll(acknowledged)
                .noneMatch(Transfers::isRejected);
        assertThat(payer.column("select -balance from account order by id"))
                .isEqualTo(payee.column("select balance from account order by id"));
        assertThat(payee.column("select sum(balance) from account"))
                .isEqualTo(payee.column("select sum(amount) from booking"));
    }
}
