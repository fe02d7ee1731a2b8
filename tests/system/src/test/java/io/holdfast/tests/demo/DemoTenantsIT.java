package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OrderMode;
import io.holdfast.examples.market.OrderRequest;
import io.holdfast.examples.market.Provisioning;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import io.holdfast.tests.process.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the mall with 127 tenants under faults, and adds one more while it runs. */
@Tag("nightly")
@Timeout(1_200)
class DemoTenantsIT {

    private static final Duration LIMIT = Duration.ofMinutes(9);

    @Test
    void tenantsStaySeparateAndANewOneOrdersWithinFiveSeconds(@TempDir Path directory) throws Exception {
        DemoProcess demo = DemoProcess.start(directory, "--tenants=127", "--kinds=tcc,saga,mixed", "--seconds=60",
                "--rate=10", "--kills=0", "--seed=7");
        try {
            Eventually.holds("the load has started", LIMIT,
                    () -> demo.said().contains("placed") || !demo.process().isAlive());
            assertThat(demo.process().isAlive()).as("%s", demo.said()).isTrue();
            Duration firstOrder = addTenant(demo.said(), new Tenant(128));

            JsonNode report = demo.awaitSuccess(LIMIT);
            System.out.println("first order after " + firstOrder.toMillis() + " ms; " + report.path("tenants"));
            assertThat(report.at("/tenants/schemas").asInt()).isEqualTo(127);
            assertThat(report.at("/tenants/rows").asInt()).isGreaterThan(600);
            assertThat(report.at("/tenants/foreignRows").asText()).isEqualTo("0");
            assertThat(report.path("safety")).hasSize(8).allMatch(count -> count.asText().equals("0"));
            assertThat(firstOrder).isLessThan(Duration.ofSeconds(5));
        } finally {
            demo.process().destroy();
        }
    }

    /** Returns the time from saving the settings to the tenant's first confirmed order. */
    private static Duration addTenant(String output, Tenant tenant) throws Exception {
        Map<MallService, String> databases = new EnumMap<>(MallService.class);
        for (MallService service : MallService.values()) {
            databases.put(service, find(output, service.wireName() + " service \\S+ database (\\S+)"));
        }
        Provisioning.addTenants(databases, new Market(7, 1), List.of(tenant));
        OrderRequest order = new OrderRequest(tenant.prefix() + FaultPlan.UNDISTURBED + "1", 1, 7, 1, null,
                OrderMode.TCC);
        HttpRequest request = HttpRequest.newBuilder(URI.create(find(output, "gateway (http\\S+)") + "/orders"))
                .POST(HttpRequest.BodyPublishers.ofString(order.toJson())).build();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(400);
            new TenantTokens(Path.of(find(output, "settings (.+)/settings.yaml")))
                    .declare(Tenant.first(tenant.number()));
            long savedNanos = System.nanoTime();
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body()).contains("CONFIRMED");
            return Duration.ofNanos(System.nanoTime() - savedNanos);
        }
    }

    private static String find(String output, String pattern) {
        return Pattern.compile(pattern).matcher(output).results().findFirst().orElseThrow().group(1);
    }
}
