package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.persistence.FencedSessions;
import io.holdfast.agent.table.BranchLog;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** Applies the checks of {@link FencedWork} to the methods that the client runs within its TCC fence. */
final class TccFences {

    private TccFences() {
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(FenceRow.hooks(FencedWork::noteRow));
        for (String handler : Seata.FENCE_HANDLERS) {
            hooks.add(Hook.onSeata(handler, "prepareFence", TccFences::enterTry));
            hooks.add(Hook.onSeata(handler, namedOneOf("commitFence", "rollbackFence"),
                    call -> PhaseTwo.current().map(phase -> enterPhaseTwo(call, phase)).orElse(null)));
        }
        return hooks;
    }

    private static Completion enterTry(Call call) {
        EmptyConfirms.noteTry(call.argument(0), call.argument(1));
        String xid = (String) call.argument(0);
        FencedWork work = FencedWork.enter(FencedPhase.TRY, (String) call.argument(2), xid);
        return () -> {
            work.leave();
            if (call.failure() == null && work.hasRequestedCommit()) {
                BranchLog.FENCE.noteCommit(xid, (Long) call.argument(1));
            }
        };
    }

    private static Completion enterPhaseTwo(Call call, PhaseTwo phase) {
        String method = ((Method) call.argument(0)).getName();
        boolean confirms = call.name().equals("commitFence");
        FencedWork work = FencedWork.enter(confirms ? FencedPhase.CONFIRM : FencedPhase.CANCEL, phase.action,
                phase.xid);
        work.advice.expectPhaseTwo(call.argument(1), method);
        if (confirms) {
            work.changes.beginConfirm(call.argument(2), call.argument(3));
        }
        FencedSessions.enterMethod(call.argument(1), method);
        return work::leave;
    }
}
