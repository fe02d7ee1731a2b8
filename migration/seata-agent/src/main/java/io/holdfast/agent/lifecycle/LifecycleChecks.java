package io.holdfast.agent.lifecycle;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The hooks of this package. The client serves a resource from the creation of its bean until the process ends, so a Confirm could succeed
 * without the event listeners or other beans that do its work.
 */
public final class LifecycleChecks {

    private static final String CONTEXT = "org.springframework.context.support.AbstractApplicationContext";
    /** Longer than the server waits for a call, and shorter than the default grace period of Kubernetes. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(20);
    private static final Readiness READINESS = new Readiness();
    private static final ThreadLocal<Startup> STARTUP = ThreadLocal.withInitial(() -> new Startup(READINESS));
    private static final AtomicBoolean HAS_LOGGED = new AtomicBoolean();

    private LifecycleChecks() {
    }

    public static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.springframework.boot.SpringApplication"), named("run"),
                        call -> Waiver.UNFINISHED_RUNNERS.isSet() ? null : STARTUP.get().enterRun()),
                Hook.on(named(CONTEXT), named("refresh"), call -> STARTUP.get().enterRefresh(call.target())),
                // This follows the graceful shutdown of a web server, whose last requests wait for their phase 2.
                Hook.on(named(CONTEXT), named("destroyBeans"), LifecycleChecks::destroy),
                Hook.onSeata("rm.RMClient", "init", call -> noteUseOfSeata()),
                Hook.onSeata("rm.DefaultResourceManager", "registerResource", call -> noteUseOfSeata()),
                Hook.onSeata("rm.AbstractResourceManager", "branchRegister", call -> {
                    STARTUP.get().noteBranch(String.valueOf(call.arguments()[3]));
                    return null;
                }),
                phaseTwoOf("rm.tcc.TCCResourceManager"),
                phaseTwoOf("saga.rm.SagaAnnotationResourceManager"),
                phaseTwoOf("saga.rm.SagaResourceManager"));
    }

    private static @Nullable Completion noteUseOfSeata() {
        STARTUP.get().noteUseOfSeata();
        return null;
    }

    private static Hook phaseTwoOf(String resourceManager) {
        return Hook.onSeata(resourceManager, namedOneOf("branchCommit", "branchRollback"), LifecycleChecks::admit);
    }

    private static @Nullable Completion admit(Call call) {
        String xid = (String) call.argument(1);
        if (READINESS.tryEnter(xid)) {
            return () -> READINESS.leave(xid);
        }
        if (!HAS_LOGGED.getAndSet(true)) {
            Logger.getLogger(LifecycleChecks.class.getName())
                    .warning(
                            "Holdfast agent: phase 2 is postponed while the application starts or stops. If a runner never returns, set "
                                    + Waiver.UNFINISHED_RUNNERS.property() + "=true. See " + Veto.MANUAL);
        }
        call.returnInstead(Members.field(Seata.type("core.model.BranchStatus"),
                call.name().equals("branchCommit")
                        ? "PhaseTwo_CommitFailed_Retryable"
                        : "PhaseTwo_RollbackFailed_Retryable"));
        return null;
    }

    private static Completion destroy(Call call) {
        for (String xid : READINESS.drain(call.target(), DRAIN_TIMEOUT)) {
            Veto.raiseIncident(xid,
                    "phase 2 was still running when its application destroyed its beans, so it can miss event listeners");
        }
        return () -> READINESS.closed(call.target());
    }
}
