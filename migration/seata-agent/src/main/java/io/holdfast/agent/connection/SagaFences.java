package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.value.CapturedHolders;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies the checks of {@link FencedWork} to one call of the {@code SagaFence} that applications copy from the example. Confined to its thread. */
final class SagaFences {

    private static final String FENCE = ".SagaFence";
    private static final ThreadLocal<@Nullable SagaFences> CURRENT = new ThreadLocal<>();

    private final FencedPhase phase;
    private final String step;
    /** That of the latest statement. The fence writes its row right before the work. */
    private @Nullable Connection connection;
    /** Known once the fence has locked its row. */
    private @Nullable Database database;
    private @Nullable String doubt;

    private SagaFences(FencedPhase phase, Call call) {
        this.phase = phase;
        step = String.valueOf(call.arguments()[1]);
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(nameEndsWith(FENCE), named("run").and(takesArgument(3, BooleanSupplier.class)),
                        SagaFences::run),
                Hook.on(nameEndsWith(FENCE), named("compensate").and(takesArgument(2, Runnable.class)),
                        SagaFences::compensate),
                Hook.on(nameEndsWith(FENCE + "$Row"), named("lock"), call -> () -> noteRow(call.result())));
    }

    static boolean isEntered() {
        return CURRENT.get() != null;
    }

    /** The call then throws, so that it is repeated or compensated. A service without an xid cannot raise an incident. */
    static void doubtCommit(String reason) {
        Optional.ofNullable(CURRENT.get()).ifPresent(current -> current.doubt = reason);
    }

    static void noteStatement(Connection connection) {
        SagaFences current = CURRENT.get();
        if (current != null) {
            current.connection = connection;
        }
    }

    /** The fence has yet to change the row, so a refusal also holds for the next attempt. */
    private static void noteRow(@Nullable Object state) throws SQLException {
        SagaFences fence = CURRENT.get();
        if (fence != null && fence.connection != null && state != null) {
            fence.database = Database.of(fence.connection);
        }
        if (fence != null && fence.phase == FencedPhase.COMPENSATION && String.valueOf(state).equals("NEW")) {
            StepCalls.current().ifPresent(calls -> calls.checkMissingRow(fence.step));
        }
    }

    private static Completion run(Call call) {
        SagaFences fence = new SagaFences(FencedPhase.STEP, call);
        BooleanSupplier work = (BooleanSupplier) call.argument(3);
        call.arguments()[3] = (BooleanSupplier) () -> fence.check(work);
        return fence.enter(call);
    }

    private static Completion compensate(Call call) {
        SagaFences fence = new SagaFences(FencedPhase.COMPENSATION, call);
        Runnable undo = (Runnable) call.argument(2);
        call.arguments()[2] = (Runnable) () -> fence.check(() -> {
            undo.run();
            return true;
        });
        return fence.enter(call);
    }

    private Completion enter(Call call) {
        Participation participation = Participation.current();
        if (participation == Participation.AT || participation == Participation.XA) {
            throw new IllegalStateException(Veto.refuse("the Saga fence of " + step + " runs in " + participation
                    + " mode, where a rollback would miss its writes or repeat its compensation. In a service that only a Saga"
                    + " calls, give the method @GlobalTransactional(propagation = NOT_SUPPORTED)"));
        }
        if (!StepCalls.current().isPresent()) {
            requireNoOtherCaller();
        }
        StepRequests.admitFence();
        Completion noteResult = StepCalls.current().map(calls -> calls.enter(call, () -> Optional.ofNullable(database)))
                .orElse(null);
        SagaFences outer = CURRENT.get();
        CURRENT.set(this);
        return () -> {
            CURRENT.set(outer);
            if (noteResult != null) {
                noteResult.run();
            }
            if (doubt != null && call.failure() == null) {
                throw new IllegalStateException(Veto.refuse(doubt));
            }
        };
    }

    /**
     * Its method suspends any xid, as can an intermediate service, so a call without one can still come from an ordinary transaction. An unfenced
     * Try and a waived state machine send only their xid.
     */
    private void requireNoOtherCaller() {
        if (ForwardedXid.isOfTransaction()) {
            String reason = "the Saga fence of " + step
                    + " serves a transaction that is no Saga, whose rollback would not undo its work."
                    + " Call it from a state or a Saga action";
            ForwardedXid.received().ifPresent(xid -> Veto.cast(xid, reason));
            throw new IllegalStateException(Veto.refuse(reason));
        }
        if (Seata.xid() == null && !ForwardedXid.received().isPresent() && !Waiver.NO_BRANCH.lists(step)) {
            throw new IllegalStateException(Veto.refuse("the Saga fence of " + step
                    + " is called outside a Saga, so nothing would undo its work if its caller rolls back."
                    + " Call it from a state or a Saga action. If no transaction calls it, list it in "
                    + Waiver.NO_BRANCH.property()));
        }
    }

    private boolean check(BooleanSupplier work) {
        if (connection == null) {
            throw new IllegalStateException(Veto.refuse("the Saga fence of " + step
                    + " has not written its row through a supported driver. Use that of PostgreSQL, MariaDB or MySQL"));
        }
        FencedWork fenced = FencedWork.enterStep(phase, step, connection);
        try {
            CapturedHolders holders = new CapturedHolders(work);
            boolean hasSucceeded = work.getAsBoolean();
            if (hasSucceeded && !Waiver.PARTIAL_FENCE.lists(step) && holders.haveChanged()) {
                throw new IllegalStateException(Veto.refuse("the work of the step '" + step
                        + "' passes a value to its method, but a retry skips that work. Store the value in a row with the sagaId,"
                        + " and read it after the fence. If nothing depends on it, list the step in "
                        + Waiver.PARTIAL_FENCE.property()));
            }
            StepCalls.current().ifPresent(calls -> calls.checkWork(phase, step, hasSucceeded));
            if (hasSucceeded) {
                fenced.completeStep();
            }
            return hasSucceeded;
        } finally {
            fenced.leave();
        }
    }
}
