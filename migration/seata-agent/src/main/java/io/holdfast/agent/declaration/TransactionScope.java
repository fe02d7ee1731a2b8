package io.holdfast.agent.declaration;

import io.holdfast.agent.connection.GlobalBoundaries;
import io.holdfast.agent.connection.LocalRollbacks;
import io.holdfast.agent.handoff.RecordedEffects;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.value.FailureResults;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One run of the client's {@code TransactionalTemplate}, as a launcher or a participant. Confined to its thread. */
final class TransactionScope {

    static final String TEMPLATE = "tm.api.TransactionalTemplate";
    private static final List<String> COMMITTED = Arrays.asList("Committed", "Committing", "CommitRetrying",
            "AsyncCommitting");
    private static final ThreadLocal<@Nullable TransactionScope> CURRENT = new ThreadLocal<>();

    /** See {@link TransactionHooks}. Only a launcher has any. */
    final List<Object> hooks = new ArrayList<>();
    boolean areHooksRunning;
    boolean hasAnnouncedOutcome;

    private final @Nullable TransactionScope outer = CURRENT.get();
    private final @Nullable String outerXid = Seata.xid();
    private @Nullable String launchedXid;
    private @Nullable Call launcher;
    private @Nullable RollbackRules rules;
    private boolean hasFailed;
    private @Nullable RecordedEffects effects;
    /** Describes the result of the outermost body, if that reports a failure. */
    private @Nullable String failureResult;

    private TransactionScope() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(Hook.onSeata(TEMPLATE, "execute", call -> new TransactionScope().enter()),
                Hook.onSeata(TEMPLATE, "beginTransaction", call -> current()::noteBegin),
                Hook.onSeata(TEMPLATE, "commitTransaction", call -> current().beforeCommit(call)),
                Hook.onSeata("tm.api.transaction.TransactionInfo", "rollbackOn", call -> () -> decideRollback(call)));
    }

    /** Prevents the commit. A launcher that would commit after its exception then throws that failure instead. */
    static void fail(String xid, String event) {
        if (Seata.mode() == Seata.Mode.SAGA) {
            // A state machine handles the failures of its states.
            return;
        }
        GlobalBoundaries.preventCommit(xid, event + ", so the transaction must roll back");
    }

    /** For a launcher whose own exception calls for a rollback, whatever the client concludes from its rules. */
    static void requireRollback(String xid) {
        Objects.requireNonNull(launcherOf(xid)).hasFailed = true;
    }

    static void noteResult(String method, @Nullable Object result) {
        TransactionScope scope = CURRENT.get();
        if (scope != null) {
            scope.failureResult = result != null && FailureResults.isFailure(result)
                    ? method + " has returned " + FailureResults.describe(result)
                    : null;
        }
    }

    /** Returns whether the transaction was begun for this body, or for one that overrides it. */
    static boolean claim(@Nullable String xid, Call body) {
        TransactionScope scope = launcherOf(xid);
        if (scope == null) {
            return false;
        }
        Call first = scope.launcher;
        if (first == null) {
            scope.launcher = body;
            return true;
        }
        return first.name().equals(body.name()) && first.type() != body.type()
                && body.type().isAssignableFrom(first.type());
    }

    static TransactionScope current() {
        return Objects.requireNonNull(CURRENT.get());
    }

    static @Nullable TransactionScope launcherOf(@Nullable Object xid) {
        TransactionScope scope = xid == null ? null : CURRENT.get();
        while (scope != null && !Objects.equals(xid, scope.launchedXid)) {
            scope = scope.outer;
        }
        return scope;
    }

    /** The rules of the launcher take precedence over those of a method that it overrides. */
    void adopt(RollbackRules declared) {
        if (rules == null) {
            rules = declared;
        }
    }

    String launchedXid() {
        return Objects.requireNonNull(launchedXid);
    }

    private Completion enter() {
        CURRENT.set(this);
        Runnable stop = Veto.observe(this::vetoSuspended);
        return () -> {
            stop.run();
            Optional.ofNullable(effects).ifPresent(RecordedEffects::stop);
            CURRENT.set(outer);
        };
    }

    /** A refusal finds no xid to veto while the template has suspended it. */
    private void vetoSuspended(String reason) {
        if (outerXid != null && launchedXid == null && Seata.xid() == null) {
            Veto.cast(outerXid, reason);
        }
    }

    private void noteBegin() {
        String xid = Seata.xid();
        launchedXid = Objects.equals(xid, outerXid) ? null : xid;
        effects = xid == null ? null : RecordedEffects.record(xid);
    }

    /** The client also calls this for a participant. A local transaction of the method has ended by now. */
    private Completion beforeCommit(Call call) {
        if (failureResult != null && effects != null && effects.mayIncludeWrites()) {
            LocalRollbacks.preventCommitOutsideState(Seata.xid(),
                    failureResult + " after it has written, or called another service with its xid");
        }
        return () -> requireCommitted(call);
    }

    /** This also sees failures outside the body, such as that of its local commit. */
    private static void decideRollback(Call call) {
        TransactionScope scope = CURRENT.get();
        if (scope == null) {
            return;
        }
        Throwable failure = (Throwable) call.argument(0);
        if (scope.hasFailed || scope.rules != null && scope.rules.demandRollback(failure)) {
            call.returnInstead(true);
        } else if (scope.rules != null && scope.rules.demandCommit(failure)) {
            call.returnInstead(false);
        } else if (scope.launchedXid == null && scope.outerXid != null && Objects.equals(call.result(), true)) {
            fail(scope.outerXid, "the participant " + Members.call(call.target(), "getName") + " has thrown "
                    + failure.getClass().getName());
        }
    }

    /** Older clients ignore the status, and 1.6 rolls back after its timeout without an exception. */
    private void requireCommitted(Call call) {
        String status = String.valueOf(Members.call(call.argument(0), "getLocalStatus"));
        if (launchedXid != null && call.failure() == null && !COMMITTED.contains(status)) {
            throw new IllegalStateException(Veto.refuse(launchedXid + " has not committed; its status is " + status));
        }
    }
}
