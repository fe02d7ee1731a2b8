package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** A batched statement runs in the global transaction that has queued it, or not at all. Thread-safe. */
final class MyBatisBatches {

    private static final String REASON = "a MyBatis batch is unflushed at the boundary of a global transaction or @GlobalLock."
            + " Run it in a local transaction inside the global one, or call flushStatements()";
    /** The context of each executor that has queued statements. */
    private static final Map<Object, Owner> PENDING = Collections.synchronizedMap(new WeakHashMap<>());

    private MyBatisBatches() {
    }

    static List<Hook> hooks(DiscardListener listener) {
        String[] executors = {"org.apache.ibatis.executor.BatchExecutor",
                "com.baomidou.mybatisplus.core.executor.MybatisBatchExecutor"};
        return Arrays.asList(Hook.on(namedOneOf(executors), named("doUpdate"), MyBatisBatches::queue),
                Hook.on(namedOneOf(executors), named("doFlushStatements"), call -> flush(call, listener)),
                Hook.onSeata("tm.api.DefaultGlobalTransaction", "commit", MyBatisBatches::commit));
    }

    private static @Nullable Completion queue(Call call) {
        Owner owner = PENDING.putIfAbsent(call.target(), new Owner());
        if (owner != null && !owner.isCurrent()) {
            throw new IllegalStateException(Veto.refuse(REASON));
        }
        return null;
    }

    private static @Nullable Completion flush(Call call, DiscardListener listener) {
        Owner owner = PENDING.remove(call.target());
        boolean isRollback = (Boolean) call.argument(0);
        if (owner != null && isRollback) {
            listener.onDiscard(owner.xid, "a MyBatis batch was closed or rolled back without a flush");
        }
        if (owner == null || isRollback || owner.isCurrent()) {
            return null;
        }
        // As in a rollback, MyBatis closes the statements without running them.
        call.arguments()[0] = true;
        return () -> {
            if (owner.xid != null) {
                Veto.cast(owner.xid, REASON);
            }
            throw new IllegalStateException(Veto.refuse(REASON));
        };
    }

    private static @Nullable Completion commit(Call call) {
        String xid = (String) Members.call(call.target(), "getXid");
        if (xid != null && arePending(xid)
                && String.valueOf(Members.field(call.target(), "role")).equals("Launcher")) {
            Veto.cast(xid, REASON);
        }
        return null;
    }

    static boolean arePending(@Nullable String xid) {
        return new ArrayList<>(PENDING.values()).stream().anyMatch(owner -> Objects.equals(xid, owner.xid));
    }

    /** The context of the thread that has created it. */
    private static final class Owner {
        final @Nullable String xid = Seata.xid();
        private final boolean checksLocks = CacheRules.locksAreGlobal();

        boolean isCurrent() {
            return Objects.equals(xid, Seata.xid()) && checksLocks == CacheRules.locksAreGlobal();
        }
    }
}
