package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.CallStack;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the client as it begins, binds, suspends and decides transactions. */
final class Bindings {

    private Bindings() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.onSeata("core.context.RootContext", namedOneOf("bind", "unbind"),
                        call -> () -> ThreadOrigins.current().rebind(Seata.xid())),
                Hook.onSeata("core.context.RootContext", "bind", Bindings::refuseSecondBind),
                Hook.onSeata("core.context.RootContext", "bind", Bindings::traceSource),
                Hook.onSeata("tm.DefaultTransactionManager", "begin", call -> () -> {
                    if (call.result() != null) {
                        ThreadOrigins.current().noteLaunch((String) call.result());
                    }
                }),
                Hook.onSeata("tm.DefaultTransactionManager", namedOneOf("commit", "rollback", "globalReport"),
                        Bindings::decide),
                Hook.onSeata("rm.AbstractResourceManager", "branchRegister", call -> {
                    MisplacedXid.refuse("a branch", IllegalStateException::new);
                    return null;
                }),
                Hook.onSeata("tm.api.GlobalTransactionContext", "getCurrentOrCreate", call -> refuseBegin()),
                Hook.onSeata("tm.api.TransactionalTemplate", "execute", Bindings::propagate));
    }

    private static @Nullable Completion decide(Call call) {
        String xid = (String) call.argument(0);
        ThreadOrigins.current().liftRestriction(xid);
        LeakedXids.noteDecision(xid);
        Origin origin = Origin.remove(xid);
        if (origin == null) {
            return null;
        }
        switch (call.name()) {
            case "commit" :
                origin.beginCommit();
                return () -> origin.endCommit(call.failure() == null);
            case "rollback" :
                origin.leave();
                return null;
            default :
                origin.end();
                return null;
        }
    }

    private static @Nullable Completion traceSource(Call call) {
        String xid = (String) call.arguments()[0];
        if (xid != null && !Waiver.HANDED_OVER_XIDS.isSet()) {
            ThreadOrigins.current().traceSource(xid, () -> isFramework(caller()));
        }
        return null;
    }

    /** A task can run on the thread that has submitted it. Its unbind would then take the xid from the rest of the transaction. */
    private static @Nullable Completion refuseSecondBind(Call call) {
        String xid = Seata.xid();
        if (xid != null && xid.equals(call.arguments()[0]) && Seata.mode() != Seata.Mode.SAGA
                && !mayRepeatBind(caller())) {
            String reason = "this thread already has its xid, and would lose it with the matching unbind."
                    + " Bind and unbind only if RootContext.getXID() is null";
            ThreadOrigins.current().vetoAndRestrict(reason);
            throw new IllegalStateException(Veto.refuse(reason));
        }
        return null;
    }

    /**
     * Stacked RPC filters and the Saga engine repeat a bind without harm. {@link InProcessCalls} covers a filter on its caller's thread,
     * except that of HSF.
     */
    private static boolean mayRepeatBind(String className) {
        return isFramework(className) && !className.contains(".seata.integration.hsf.");
    }

    private static boolean isFramework(String className) {
        return Stream.of("org.apache.", "io.seata.", "com.alibaba.").anyMatch(className::startsWith);
    }

    private static String caller() {
        return CallStack.classNames()
                // Since 2.7, all RPC filters bind through this handler.
                .filter(name -> !name.startsWith("io.holdfast.agent.") && !name.endsWith(".RootContext")
                        && !name.endsWith(".TransactionPropagationHandler"))
                .findFirst()
                .orElse("");
    }

    private static @Nullable Completion propagate(Call call) {
        String xid = Seata.xid();
        Completion leave = LostXid.isPresent() || MisplacedXid.isPresent() || ThreadOrigins.current().isInTask()
                ? enterInTask(call)
                : null;
        if (xid == null) {
            return leave;
        }
        // Earlier tasks still belong to the transaction while the template suspends it.
        Origin held = Origin.hold(xid);
        return () -> {
            held.release();
            if (leave != null) {
                leave.run();
            }
        };
    }

    private static @Nullable Completion enterInTask(Call call) {
        switch (Members.get(Members.get(call.argument(0), "getTransactionInfo"), "getPropagation").toString()) {
            case "REQUIRED" :
                return refuseBegin();
            case "NOT_SUPPORTED" :
            case "REQUIRES_NEW" :
            case "NEVER" :
                return ThreadOrigins.current().enterIndependent()::run;
            default :
                return null;
        }
    }

    private static @Nullable Completion refuseBegin() {
        LostXid.refuse("a second global transaction", IllegalStateException::new);
        MisplacedXid.refuse("a transactional method", IllegalStateException::new);
        return null;
    }
}
