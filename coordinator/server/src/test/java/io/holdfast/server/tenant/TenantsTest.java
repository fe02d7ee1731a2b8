package io.holdfast.server.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.config.Principal;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.server.RunningEngine;
import io.holdfast.server.config.ConfigLoader;
import io.holdfast.server.config.Setting;
import io.holdfast.server.node.Nodes;
import io.holdfast.server.settings.LiveSettings;
import io.holdfast.server.settings.Settings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TenantsTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final LiveSettings settings = new LiveSettings(declaring("acme", "zeta"));
    private final Tenants tenants = new Tenants(settings, registry);
    private RunningEngine engine;
    private Coordinator all;
    private Coordinator acme;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()))),
                (call, whenDone) -> {
                });
        tenants.start(engine.coordinator());
        all = tenants.viewFor(engine.coordinator(), null);
        acme = tenants.viewFor(engine.coordinator(), "acme");
    }

    @AfterEach
    void stop() throws Exception {
        engine.close();
    }

    @Test
    void foreignTransactionsAreInvisible() {
        for (String gid : List.of("zeta:1", "acme2:1", "Acme:1", "acme", "x:acme:1")) {
            assertThat(begin(all, gid, "")).isInstanceOf(Reply.Done.class);
            assertRefused(begin(acme, gid, ""), ErrorCode.FORBIDDEN);
            assertRefused(begin(acme, "acme:1", gid), ErrorCode.FORBIDDEN);
            assertRefused(cancel(acme, gid), ErrorCode.NOT_FOUND);
            assertThat(acme.find(gid).join()).isNull();
            assertThat(acme.peek(gid).join()).isNull();
            assertThat(acme.whenFinished(gid)).isCompletedWithValue(null);
        }
        String own = acme.newGid();
        begin(acme, own, "");
        ListQuery first = new ListQuery(List.of(), null, "", 0, 0, "", 1);
        assertThat(acme.list(first).join().transactions()).extracting(Transaction::gid).containsExactly(own);
        assertThat(acme.list(first.withGidPrefix("zeta:")).join().transactions()).isEmpty();
        assertThat(acme.submit(new Command.Heartbeat(List.of("zeta:1", own, "acme:missing"))).join())
                .isEqualTo(new Reply.Alive(1, List.of("zeta:1", "acme:missing")));
    }

    @Test
    void businessKeysAndBranchIdsDoNotLeadToAnotherTenant() {
        begin(all, "zeta:1", "acme:key");
        assertRefused(begin(acme, "acme:1", "acme:key"), ErrorCode.BUSINESS_KEY_CONFLICT);
        assertThat(acme.list(new ListQuery(List.of(), null, "acme:key", 0, 0, "", 1)).join().transactions()).isEmpty();

        BranchSpec foreign = branch("stock.1:tenant:zeta:");
        assertRefused(begin(acme, "acme:1", "", foreign), ErrorCode.FORBIDDEN);
        assertThat(begin(acme, "acme:1", "", branch("stock.1:tenant:acme:"))).isInstanceOf(Reply.Done.class);
        assertRefused(acme.submit(new Command.Register("acme:1", List.of(foreign))).join(), ErrorCode.FORBIDDEN);
    }

    @Test
    void topicsArePrivateAndServerWideValuesReadOnly() {
        for (String topic : List.of("a", "acme2:a", "acme:a", "acme:b", "zeta:a")) {
            put(all, "topics", topic);
        }
        assertThat(acme.values("topics", "", 1).join()).extracting(StoredValue::key).containsExactly("acme:a");
        assertThat(acme.values("topics", "acme:b", 9).join()).extracting(StoredValue::key).containsExactly("acme:b");
        assertThat(acme.values("topics", "zeta:a", 9).join()).isEmpty();
        assertRefused(put(acme, "topics", "zeta:b"), ErrorCode.FORBIDDEN);
        for (String namespace : List.of("dtm", "dtm-gid-expiry")) {
            put(all, namespace, "shared");
            assertThat(acme.values(namespace, "", 9).join()).hasSize(1);
            assertRefused(put(acme, namespace, "acme:x"), ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void countsAndMetricsFollowTheDeclaredTenants() {
        List.of("acme:1", "acme:1", "acme:2", "new:1", "plain").forEach(gid -> begin(all, gid, ""));
        begin(acme, "acme:1", "acme:other-key");
        begin(acme, "zeta:1", "");
        cancel(acme, "acme:2");
        UnfinishedCounts counts = tenants.unfinished();
        assertThat(counts.count(null, null)).isEqualTo(3);
        assertThat(counts.count("shop", "acme")).isOne();
        assertThat(counts.count("shop", "")).isEqualTo(2);
        assertThat(counts.count("other", null)).isZero();
        assertThat(List.of(begins("acme", "passed"), begins("acme", "repeated"), begins("acme", "refused"),
                begins("zeta", "refused"))).containsExactly(2.0, 1.0, 1.0, 0.0);

        settings.update(declaring("new"));
        cancel(all, "acme:1");
        assertThat(counts.count(null, "")).isOne();
        assertThat(registry.get("holdfast.tenant.unfinished").tag("tenant", "new").gauge().value()).isOne();
        assertThat(registry.getMeters()).extracting(meter -> meter.getId().getTag("tenant")).containsOnly("new");

        settings.update(declaring());
        assertThat(tenants.viewFor(engine.coordinator(), null)).isSameAs(engine.coordinator());
    }

    private double begins(String tenant, String result) {
        return registry.get("holdfast.tenant.begins").tags("tenant", tenant, "result", result).counter().count();
    }

    private static Settings declaring(String... names) {
        return new Settings(Set.of(names), Map.of(), List.of(), Map.of(), List.of(), null);
    }

    private static BranchSpec branch(String id) {
        return new BranchSpec(id, "branch:stock", "branch:stock", Payload.EMPTY);
    }

    private static Reply begin(Coordinator caller, String gid, String key, BranchSpec... branches) {
        Attributes attributes = new Attributes("native", "", key, "", List.of(), false,
                List.of(new Attributes.Label(Principal.SERVICE_LABEL, "shop")));
        return caller.submit(new Command.Begin(gid, Mode.TCC, Duration.ofHours(1).toMillis(), CallPolicy.NATIVE,
                SagaOrder.SEQUENTIAL, attributes, List.of(branches))).join();
    }

    private static Reply cancel(Coordinator caller, String gid) {
        return caller.submit(new Command.Decide(gid, Decision.CANCEL, "", List.of())).join();
    }

    private static Reply put(Coordinator caller, String namespace, String key) {
        return caller.submit(new Command.PutValue(namespace, key, "1", 0)).join();
    }

    private static void assertRefused(Reply reply, ErrorCode code) {
        assertThat(reply).isInstanceOfSatisfying(Reply.Refused.class, refused -> {
            assertThat(refused.code()).isEqualTo(code);
            assertThat(refused.transaction()).isNull();
        });
    }
}
