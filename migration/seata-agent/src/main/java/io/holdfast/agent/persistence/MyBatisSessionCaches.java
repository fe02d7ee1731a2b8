package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Discards the results that a session has cached before a locking read, or before its thread was subject to global locks. */
final class MyBatisSessionCaches {

    private static final Pattern LOCK = Pattern.compile("\\bfor\\s+update\\b", Pattern.CASE_INSENSITIVE);
    /** The executors that have been cleared since the last such event. Null before the first one. */
    private static final ThreadLocal<@Nullable Set<Object>> CLEARED = new ThreadLocal<>();

    private MyBatisSessionCaches() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("core.context.RootContext", namedOneOf("bind", "bindGlobalLockFlag"), call -> expire()),
                Hook.onSeata("rm.datasource.exec.SelectForUpdateExecutor", "doExecute", call -> expire()),
                Hook.on(named("org.apache.ibatis.executor.BaseExecutor"),
                        named("query").and(takesArguments(6)).or(named("queryCursor")), MyBatisSessionCaches::query));
    }

    static @Nullable Completion expire() {
        CLEARED.set(Collections.newSetFromMap(new WeakHashMap<>()));
        return null;
    }

    private static @Nullable Completion query(Call call) {
        // The nested selects of a locking read run before the next top-level query.
        if (Seata.isAt() && call.name().equals("query")
                && LOCK.matcher((String) Members.get(call.argument(5), "getSql")).find()) {
            expire();
        }
        Set<Object> cleared = CLEARED.get();
        Object executor = call.target();
        // Nested selects need the cache to resolve circular references.
        if (cleared != null && Objects.equals(Members.field(executor, "queryStack"), 0) && cleared.add(executor)) {
            Members.call(executor, "clearLocalCache");
        }
        return null;
    }
}
