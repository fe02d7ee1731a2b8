package io.holdfast.admission.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.UnfinishedCounts;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.HeldMarker;
import io.holdfast.api.internal.MessageLabels;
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
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.FlowRefusal;
import io.holdfast.testkit.server.RecordingCoordinator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlowControlTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Principal SHOP = Principal.of("shop", Role.SERVICE);
    private static final List<String> TENANTS = IntStream.range(0, 127).mapToObj(i -> "t" + i).toList();
    private static final String WARM_UP = "{resource: shop, count: 1500, controlBehavior: 1, warmUpPeriodSec: 30}";
    private static final String CLOSED = "{resource: '*', count: 0}";

    private final VirtualClock clock = new VirtualClock();
    private final LiveSettings settings = new LiveSettings(Settings.EMPTY);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RecordingCoordinator engine = new RecordingCoordinator();
    private final FlowControl control = new FlowControl(settings, new UnfinishedCounts(), registry, clock, true);

    @BeforeEach
    void runCore() {
        var unused = engine.runsCore();
    }

    @Test
    void pacingIgnoresTheWarmUpWithOneWarning() {
        List<String> warnings = rules("{resource: shop, limitApp: default, grade: 1, count: 1500, strategy: 0,"
                + " controlBehavior: 2, warmUpPeriodSec: 30}");

        assertThat(warnings).singleElement().asString().contains("WARM_UP_RATE_LIMITER");
        assertThat(offer(2_000, 10)).allSatisfy(rate -> assertThat(rate).isBetween(1_499, 1_501));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void warmUpGrowsFromAThirdToTheFullRate(int behavior) {
        rules("{resource: shop, count: 1500, warmUpPeriodSec: 30, controlBehavior: " + behavior + "}");

        List<Integer> rates = offer(2_000, 35);

        assertThat(rates.get(1)).isBetween(500, 525);
        assertThat(rates.subList(1, 29)).isSorted().allMatch(rate -> rate < 1_485);
        assertThat(rates.subList(30, 35)).allSatisfy(rate -> assertThat(rate).isBetween(1_499, 1_501));
    }

    @Test
    void usageIsTheRateOfTheLastFullSecond() {
        rules("{resource: shop, count: 1500}");
        offer(200, 3);
        assertThat(control.usage().getFirst().scopes()).containsExactly(new RuleUsage.Scope(null, 200));
        assertThat(control.table().limiters()).allMatch(limiter -> limiter.usage(clock.nanos() + 2 * SECOND) == 0);
    }

    @Test
    void lowDemandCoolsARuleDown() {
        rules(WARM_UP);
        offer(2_000, 50);

        assertThat(offer(100, 35)).containsOnly(100);
        assertThat(offer(2_000, 2).getLast()).isBetween(500, 530);
    }

    @Test
    void lowRateWarmsUp() {
        rules("{resource: shop, count: 1, controlBehavior: 1, warmUpPeriodSec: 30}");

        assertThat(offer(10, 60).subList(33, 60)).containsOnly(1);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0.5,1", "1,1", "3,3", "1500,1500"})
    void burstIsOneSecondsWorth(String count, int burst) {
        rules("{resource: shop, count: " + count + "}");
        clock.advance(60 * SECOND);

        assertThat(burst("g", 2_000)).isEqualTo(burst);
    }

    @Test
    void ruleKeepsItsStateUntilItIsRemoved() {
        rules(WARM_UP);
        offer(2_000, 31);

        rules(WARM_UP.replace("1500", "1800"));
        assertThat(offer(2_000, 1).getFirst()).isBetween(1_799, 1_801);

        rules();
        assertThat(registry.find("holdfast.rule.begins").counters()).isEmpty();
        rules(WARM_UP);
        assertThat(burst("g", 2_000)).isBetween(500, 510);
    }

    @Test
    void newLeaderIsWarmAndOnlyMakesUpForTheGap() {
        rules(WARM_UP);
        clock.advance(600 * SECOND);

        control.takeOver(Duration.ofMillis(200));

        assertThat(burst("g", 2_000)).isEqualTo(300);
        assertThat(offer(2_000, 3)).allSatisfy(rate -> assertThat(rate).isBetween(1_499, 1_501));
    }

    @Test
    void busyTenantDoesNotAffectTheOthers() {
        rules("{resource: shop, limitApp: other, count: 100}", "{resource: '*', count: 1500}");
        int busy = 0;
        int quiet = 0;
        for (int tenth = 0; tenth < 100; tenth++) {
            busy += burst("t0:g", 500);
            quiet += TENANTS.stream().skip(1).mapToInt(tenant -> burst(tenant + ":g", 1)).sum();
            clock.advance(SECOND / 10);
        }

        assertThat(quiet).isEqualTo(126 * 100);
        assertThat(busy).isEqualTo(100 + 99 * 10);
    }

    @Test
    void otherSkipsNamedTenantsAndPoolsUndeclaredOnes() {
        rules("{resource: shop, limitApp: other, count: 2}", "{resource: shop, limitApp: t0, count: 5}");

        assertThat(List.of(burst("t0:g", 9), burst("t1:g", 9), burst("g", 9), burst("unknown:g", 9)))
                .containsExactly(5, 2, 2, 0);
    }

    @Test
    void queueIsBounded() {
        rules("{resource: shop, count: 10000, controlBehavior: 2}");

        assertThat(burst("g", 4_500)).isEqualTo(1 + 1_000);
        assertThat(submit(begin("g")).exceptionNow()).hasMessageContaining("too many begins are already waiting");
        assertThat(List.of("passed", "waited", "refused"))
                .map(result -> registry.get("holdfast.rule.begins").tag("result", result).counter().count())
                .containsExactly(1.0, 1_000.0, 1.0);
    }

    @Test
    void retryOfAQueuedBeginIsNotRefused() {
        rules("{resource: shop, count: 2, controlBehavior: 2}");
        assertThat(submit(begin("first"))).isCompleted();
        Attributes keyed = new Attributes("native", "", "order-1", "", List.of(), false);
        engine.lists(query -> new Coordinator.Page(List.of(Objects.requireNonNull(engine.peek("g").join())), ""));

        List<CompletableFuture<Reply>> attempts = List.of(submit(begin("g", keyed)), submit(begin("g")),
                submit(begin("same-key", keyed)));

        assertThat(attempts).noneMatch(CompletableFuture::isDone);
        assertThat(refusal(begin("new"))).isEqualTo(new FlowRefusal("shop/default/QPS", 500));
        clock.advance(SECOND / 2);
        assertThat(attempts).map(reply -> ((Reply.Done) reply.resultNow()).changed()).containsExactly(true, false,
                false);
    }

    @Test
    void messageIsChargedButNeverWaits() {
        rules("{resource: shop, count: 2, controlBehavior: 2}");
        KindTerms message = new KindTerms.Plain(TransactionKind.MESSAGE);

        assertThat(submit(begin("a").as(message))).isCompleted();
        assertThat(submit(begin("b").as(message))).isCompleted();
        assertThat(refusal(begin("c").as(message)).retryAfterMillis()).isEqualTo(500);
    }

    @Test
    void beginInFlightCountsUntilTheEngineRepliesEvenIfItsCallerLeaves() {
        rules("{resource: shop, grade: THREAD, count: 1}");
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        engine.answersLater(reply);

        assertThat(submit(begin("a")).cancel(false)).isTrue();
        assertThat(refusal(begin("b")).rule()).isEqualTo("shop/default/THREAD");

        reply.completeExceptionally(new Coordinator.EngineUnavailable("stopped"));
        assertThat(burst("b", 2)).isEqualTo(1);
    }

    @Test
    void onlyAnUnfinishedParentOfTheSameTenantExempts() {
        assertThat(submit(begin("t0:parent"))).isCompleted();
        rules(CLOSED);
        Attributes nested = new Attributes("native", "", "", "", List.of(), false,
                List.of(new Attributes.Label(Beginning.PARENT_LABEL, "t0:parent")));

        assertThat(submit(begin("t0:child", nested))).isCompleted();
        assertThat(refusal(begin("t1:child", nested)).rule()).isEqualTo("*/default/QPS");
        assertThat(submit(new Command.Decide("t0:parent", Decision.CONFIRM, "", List.of()))).isCompleted();
        assertThat(refusal(begin("t0:late", nested)).rule()).isEqualTo("*/default/QPS");
    }

    @Test
    void failedLookupIsNotReportedAsARefusal() {
        rules(CLOSED);
        engine.queriesFail(new Coordinator.EngineUnavailable("not the leader"));

        assertThat(submit(begin("g")).exceptionNow()).isInstanceOf(Coordinator.EngineUnavailable.class);
    }

    @Test
    void operatorsAreLimitedOnlyByName() {
        rules(CLOSED, "{resource: proxy, count: 0}");

        assertThat(submitAs(Principal.ROOT, begin("of-root"))).isCompleted().isNotCompletedExceptionally();
        assertThat(submitAs(Principal.of("ops", Role.OPERATOR), begin("of-ops"))).isCompleted()
                .isNotCompletedExceptionally();
        assertThat(submitAs(Principal.of("proxy", Role.OPERATOR), begin("g")))
                .isCompletedExceptionally();
    }

    @Test
    void tenantsOperatorIsLimitedLikeItsServices() {
        rules(CLOSED);
        assertThat(submitAs(Principal.person("ann", Role.OPERATOR, "t0"), begin("t0:g")))
                .isCompletedExceptionally();
    }

    @Test
    void ruleOfAnotherGradeDoesNotLiftATenantsQuota() {
        rules("{resource: shop, limitApp: other, grade: THREAD, count: 3}",
                "{resource: shop, limitApp: t0, count: 100}");
        assertThat(burst("t0:g", 20)).isEqualTo(3);
    }

    @Test
    void closingARuleRefusesQueuedBeginsButNotRetries() {
        rules("{resource: shop, count: 10, controlBehavior: 2}");
        assertThat(submit(begin("first"))).isCompleted();
        CompletableFuture<Reply> queued = submit(begin("second"));
        CompletableFuture<Reply> retry = submit(begin("first"));
        rules(CLOSED);
        clock.advance(SECOND);

        assertThat(queued).isCompletedExceptionally();
        assertThat(retry).isCompleted();
    }

    @Test
    void dtmMessageIsChargedOnce() {
        rules("{resource: shop, count: 2}");
        for (String gid : List.of("a", "a", "b", "b")) {
            assertThat(submit(begin(gid, Attributes.NONE.over(Attributes.MESSAGE))
                    .as(new KindTerms.Message(new Callback("http://shop/check", 1_000), 0, 0, 0)))).isCompleted();
        }
    }

    @ParameterizedTest
    @CsvSource({"QPS,5", "QPS,0.1", "QPS,0", "THREAD,1", "THREAD,120", "THREAD,0"})
    void afterCommitMessagesAreAdmittedAndCharged(String grade, String count) {
        rules("{resource: shop, grade: " + grade + ", count: " + count + "}");
        Attributes late = Attributes.NONE.withLabel(MessageLabels.AFTER_COMMIT, "true");
        KindTerms message = new KindTerms.Plain(TransactionKind.MESSAGE);
        engine.answersLater(new CompletableFuture<>());

        assertThat(IntStream.range(0, 300)
                .filter(i -> !submit(begin("m" + i, late).as(message)).isCompletedExceptionally())).hasSize(300);
        assertThat(registry.get("holdfast.rule.begins").tag("result", "exceeded").counter().count()).isPositive();
        clock.advance(9 * SECOND);
        assertThat(submit(begin("ordinary"))).isCompletedExceptionally();
    }

    @Test
    void switchOfAnAfterCommitTransactionUsesTheOverdraft() {
        rules("{resource: '*', limitApp: t0, count: 0.1}");
        assertThat(submit(begin("t0:first"))).isCompleted();
        assertThat(submit(begin("ordinary"))).isCompleted();
        assertThat(submit(begin("late", Attributes.NONE.withLabel(MessageLabels.AFTER_COMMIT, "true")))).isCompleted();

        assertThat(submit(new Command.Register("ordinary", switchingToT0("a")))).isCompletedExceptionally();
        assertThat(submit(new Command.Register("late", switchingToT0("a")))).isCompleted();
    }

    @Test
    void admittedTransactionOfAListenerReachesAClosedTenant() {
        rules("{resource: '*', limitApp: t0, count: 0}");
        assertThat(submit(begin("late", Attributes.NONE.withLabel(MessageLabels.AFTER_COMMIT, "true")))).isCompleted();
        assertThat(submit(begin("child", Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "late")))).isCompleted();

        assertThat(submit(begin("t0:grandchild", Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "child"))))
                .isCompleted();
        assertThat(submit(new Command.Register("child", switchingToT0("a")))).isCompleted();
        assertThat(submit(new Command.Register("late", switchingToT0("a")))).isCompleted();
    }

    @Test
    void nestedAndAfterCommitWorkIsNotQueued() {
        rules("{resource: shop, count: 1, controlBehavior: 2, maxQueueingTimeMs: 5000}");
        assertThat(submit(begin("first"))).isCompleted();
        assertThat(submit(begin("queued"))).isNotDone();
        assertThat(submit(begin("child", Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "first")))).isCompleted();

        assertThat(submit(begin("late", Attributes.NONE.withLabel(MessageLabels.AFTER_COMMIT, "true")))).isCompleted();
    }

    @Test
    void heldTransactionReachesAClosedTenant() {
        rules("{resource: '*', limitApp: t0, count: 0}");
        assertThat(submit(begin("cart"))).isCompleted();
        assertThat(submit(
                new Command.Register("cart", List.of(new BranchSpec(HeldMarker.BRANCH_ID, "", "", Payload.EMPTY)))))
                .isCompleted();

        assertThat(submit(new Command.Register("cart", switchingToT0("a")))).isCompleted();
    }

    @Test
    void closedTenantRefusesNewSwitchesButLetsEarlierOnesFinish() {
        assertThat(submit(begin("running"))).isCompleted();
        assertThat(submit(new Command.Register("running", switchingToT0("a")))).isCompleted();
        assertThat(submit(begin("other"))).isCompleted();
        rules("{resource: '*', limitApp: t0, count: 0}");
        Attributes inRunning = Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "running");
        Attributes inOther = Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "other");

        assertThat(submit(new Command.Register("other", switchingToT0("a")))).isCompletedExceptionally();
        for (Attributes attributes : List.of(Attributes.NONE, inOther)) {
            assertThat(refusal(new Command.Begin("new", Mode.SAGA, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                    attributes, switchingToT0("a"))).rule()).isEqualTo("*/t0/QPS");
        }
        assertThat(submit(begin("t0:unrelated", inOther))).isCompletedExceptionally();

        assertThat(submit(new Command.Register("running", switchingToT0("b")))).isCompleted();
        assertThat(submit(begin("t0:message", inRunning))).isCompleted();
        assertThat(submit(begin("child", inRunning))).isCompleted();
        assertThat(submit(new Command.Register("child", switchingToT0("a")))).isCompleted();
    }

    private static List<BranchSpec> switchingToT0(String id) {
        return List.of(new BranchSpec(id + ":tenant:t0:", "branch:stock", "branch:stock", Payload.EMPTY));
    }

    /** Applies the rules and returns the warnings. */
    private List<String> rules(String... rules) {
        var parsed = SettingsParser.parse("test", """
                tenants: %s
                tokens: {shop: {role: service, sha256: %s}}
                flow-rules: %s
                version: 1
                """.formatted(TENANTS, "a".repeat(64), List.of(rules)));
        settings.update(parsed.settings());
        return parsed.warnings();
    }

    /** Returns how many begins started in each second. */
    private List<Integer> offer(int perSecond, int seconds) {
        int[] started = new int[seconds + 1];
        long origin = clock.nanos();
        for (int i = 0; i < perSecond * seconds; i++) {
            if (admit("g") instanceof Verdict.Admitted admitted) {
                control.whenDue(admitted, () -> started[(int) ((clock.nanos() - origin) / SECOND)]++);
            }
            clock.advance(SECOND / perSecond);
        }
        return Arrays.stream(started, 0, seconds).boxed().toList();
    }

    private int burst(String gid, int begins) {
        return (int) IntStream.range(0, begins).filter(i -> admit(gid) instanceof Verdict.Admitted).count();
    }

    private Verdict admit(String gid) {
        return control.admit(control.table().matching(List.of(SHOP.name(), "*"), gid), control.table().tenantOf(gid),
                true);
    }

    private CompletableFuture<Reply> submit(Command command) {
        return submitAs(SHOP, command);
    }

    private CompletableFuture<Reply> submitAs(Principal caller, Command command) {
        return new Chain(List.of(control::limit), caller, engine, engine).proceed(command);
    }

    private FlowRefusal refusal(Command.Begin begin) {
        return Objects.requireNonNull(((ApiProblem) submit(begin).exceptionNow()).flowRefusal());
    }

    private static Command.Begin begin(String gid) {
        return begin(gid, Attributes.NONE);
    }

    private static Command.Begin begin(String gid, Attributes attributes) {
        return new Command.Begin(gid, Mode.TCC, 30_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, attributes, List.of());
    }
}
