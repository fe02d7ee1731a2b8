package io.holdfast.admission.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.admission.Admission;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.Admissions;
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
    private Admission admission;
    private Coordinator all;
    private Coordinator acme;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()))),
                (call, whenDone) -> {
                });
        admission = Admissions.started(settings, tenants, engine.coordinator());
        all = admission.coordinatorOf(Principal.of("shop", Role.OPERATOR), engine.coordinator());
        acme = admission.coordinatorOf(new Principal("shop", Role.OPERATOR, "acme", Set.of(), null, List.of(), null),
                engine.coordinator());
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
            assertRefused(acme.submit(new Command.SendSignal(gid, "paid", "1", Payload.EMPTY)).join(),
                    ErrorCode.NOT_FOUND);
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
        assertRefused(begin(acme, "acme:1", "", at("signal:?to=zeta%3A1&name=paid")), ErrorCode.FORBIDDEN);
        assertRefused(begin(acme, "acme:1", "", foreign), ErrorCode.FORBIDDEN);
        assertThat(begin(acme, "acme:1", "", branch("stock.1:tenant:acme:"))).isInstanceOf(Reply.Done.class);
        assertRefused(acme.submit(new Command.Register("acme:1", List.of(foreign))).join(), ErrorCode.FORBIDDEN);
    }

    @Test
    void tenantSelectsTheDatabaseOnlyOfItsOwnBranches() {
        settings.update(new Settings(Set.of("acme", "zeta"),
                Map.of("acme", reserving("acme", "pay"), "zeta", reserving("zeta", "stock")), List.of(), Map.of(),
                List.of(), null));
        begin(all, "acme:open", "", branch("01"));
        for (String address : List.of("branch:stock/zeta", "branch:stock~zeta", "branch:stock@a/zeta")) {
            assertAddressRefused(address);
            assertForbidden(new Command.Bind("acme:open", "01", address));
        }
        assertForbidden(new Command.Bind("acme:open", "01", "branch:stock@other"));
        BranchSpec check = at("branch:holdfast-commit/db");
        assertForbidden(new Command.Register("acme:open", List.of(check)));

        assertThat(List.of(begin(acme, "acme:1", "", check), begin(acme, "acme:2", "", at("branch:pay~db")),
                acme.submit(new Command.Bind("acme:2", "02", "branch:pay/db")).join(),
                all.submit(new Command.Bind("acme:open", "01", "branch:stock/db")).join()))
                .hasOnlyElementsOfType(Reply.Done.class);
        settings.update(declaring("acme"));
        assertAddressRefused("branch:pay/db");
    }

    @Test
    void omittingATokenDoesNotLiftIsolation() {
        settings.update(new Settings(Set.of("acme", "zeta"), Map.of("acme", reserving("acme", "pay")), List.of(),
                Map.of(), List.of(), null));
        Coordinator anonymous = admission.coordinatorOf(Principal.TRUSTED_NETWORK, engine.coordinator());
        begin(acme, "acme:1", "");

        List.<Runnable>of(() -> anonymous.find("acme:1").join(), () -> cancel(anonymous, "acme:1"),
                () -> begin(anonymous, "ACME:2", ""), () -> begin(anonymous, "zeta:1", ""),
                () -> begin(anonymous, "g", "acme:key"), () -> anonymous.values("dtm-topics", "acme:a", 1).join())
                .forEach(request -> assertThatThrownBy(request::run).hasMessageContaining("a trusted network may not"));
        assertRefused(begin(anonymous, "g", "", branch("p:tenant:acme:")), ErrorCode.FORBIDDEN);
        assertThat(begin(anonymous, "other:1", "")).isInstanceOf(Reply.Done.class);
    }

    @Test
    void tenantCannotQuoteInIds() {
        assertRefused(begin(acme, "acme:o'brien", ""), ErrorCode.FORBIDDEN);
        assertRefused(begin(acme, "acme:1", "", branch("1\\")), ErrorCode.FORBIDDEN);
    }

    @Test
    void tenantCannotSupplyTheIdentifiersOfACall() {
        begin(all, "acme:open", "");
        for (String name : List.of("gid", "GID", "%67id", "a=1;gid", "a=1&op", "gid[0]", "[gid]", "branch.id",
                "trans_type", "%")) {
            assertAddressRefused("http://bank/pay?" + name + "=zeta:1");
        }
        for (String name : List.of("gid", "Dtm-Gid", "holdfast_gid", "Grpc-Metadata-dtm-op", "dtm-branch_id")) {
            List<Attributes.Header> headers = List.of(new Attributes.Header(name, "zeta:1"));
            Command.CallChanges changes = new Command.CallChanges(0, 0, headers);
            assertForbidden(beginWith(headers));
            assertForbidden(new Command.Decide("acme:open", Decision.CANCEL, "", List.of(), changes, List.of(), null));
            assertForbidden(Command.Resolve.confirm("acme:open", TransactionKind.MESSAGE, changes, 0));
        }
        assertThat(begin(acme, "acme:1", "", at("http://bank/gid?shop=gid&orgid=1"))).isInstanceOf(Reply.Done.class);
    }

    private void assertAddressRefused(String address) {
        for (BranchSpec branch : List.of(new BranchSpec("02", address, "branch:stock", Payload.EMPTY),
                new BranchSpec("02", "branch:stock", address, Payload.EMPTY))) {
            assertRefused(begin(acme, "acme:new", "", branch), ErrorCode.FORBIDDEN);
            assertForbidden(new Command.Register("acme:open", List.of(branch)));
        }
        Callback callback = new Callback(address, 1_000);
        assertForbidden(new Command.Prepare("acme:open", callback, List.of()));
        assertForbidden(beginWith(List.of()).as(new KindTerms.Workflow(callback, "")));
        assertForbidden(beginWith(List.of()).as(new KindTerms.Message(callback, 0, 0, 0)));
    }

    private void assertForbidden(Command command) {
        assertRefused(acme.submit(command).join(), ErrorCode.FORBIDDEN);
    }

    private static Command.Begin beginWith(List<Attributes.Header> headers) {
        return new Command.Begin("acme:new", Mode.TCC, 1_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                new Attributes("native", "", "", "", headers, false, List.of()), List.of());
    }

    private static BranchSpec at(String address) {
        return new BranchSpec("02", address, address, Payload.EMPTY);
    }

    private static NamedToken reserving(String tenant, String branch) {
        return new NamedToken(tenant, Role.SERVICE, tenant, Set.of(), Set.of(branch), null, List.of());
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
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void transactionCountsOnceForEachTenantThatItsBranchesSwitchTo() {
        UnfinishedCounts counts = tenants.unfinished();
        begin(all, "transfer", "", branch("stock.1:tenant:acme:"));
        assertThat(counts.count(null, "acme")).isOne();
        all.submit(new Command.Register("transfer", List.of(branch("stock.2:tenant:acme:"),
                branch("stock.3:tenant:zeta:"), branch("stock.4:tenant:new:")))).join();
        assertThat(List.of(counts.count(null, "acme"), counts.count("shop", "zeta"), counts.count(null, null)))
                .containsOnly(1);

        settings.update(declaring("acme", "zeta", "new"));
        cancel(all, "transfer");
        assertThat(registry.get("holdfast.tenant.unfinished").gauges()).hasSize(3).allMatch(one -> one.value() == 1);
        all.submit(new Command.Operate("transfer", Command.OperatorAction.SETTLE, "ann", "test")).join();
        assertThat(registry.get("holdfast.tenant.unfinished").gauges()).allMatch(one -> one.value() == 0);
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
