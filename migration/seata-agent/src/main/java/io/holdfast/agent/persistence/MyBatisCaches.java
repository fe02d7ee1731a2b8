package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses writes and cached locking reads in the namespaces that have a second-level cache, and bypasses it for other reads. */
final class MyBatisCaches {

    private MyBatisCaches() {
    }

    static List<Hook> hooks() {
        String[] executors = {"org.apache.ibatis.executor.CachingExecutor",
                "com.baomidou.mybatisplus.core.executor.MybatisCachingExecutor"};
        return Arrays.asList(Hook.on(namedOneOf(executors), named("update"), MyBatisCaches::update),
                Hook.on(namedOneOf(executors), named("query").and(takesArguments(6)), MyBatisCaches::query));
    }

    private static @Nullable Completion update(Call call) {
        Object statement = call.argument(0);
        if (Members.call(statement, "getCache") != null && CacheRules.writesCanBeUndone()) {
            throw CacheRules.refuseWrite("the statement " + Members.get(statement, "getId"));
        }
        return null;
    }

    private static @Nullable Completion query(Call call) {
        Object statement = call.argument(0);
        if (Members.call(statement, "getCache") == null
                || !CacheRules.reliesOnLocks() && !CacheRules.writesCanBeUndone()) {
            return null;
        }
        Set<Effect> effects = effectsOf((String) Members.get(call.argument(5), "getSql"));
        if (effects.contains(Effect.WRITE)
                || Members.has(statement, "isDirtySelect") && (Boolean) Members.get(statement, "isDirtySelect")) {
            update(call);
        }
        if (!CacheRules.reliesOnLocks() || !(Boolean) Members.get(statement, "isUseCache")) {
            return null;
        }
        if (effects.stream().anyMatch(effect -> effect != Effect.NONE)) {
            throw new IllegalStateException(Veto.refuse("a second-level cache would answer the locking read "
                    + Members.get(statement, "getId") + " without a lock. Set useCache=false"));
        }
        // Only a statement that reaches the driver is checked for unlocked reads. After a flush, this one does.
        if (!Waiver.UNLOCKED_TABLES.listsAll() && !(Boolean) Members.get(statement, "isFlushCacheRequired")) {
            call.returnInstead(Members.call(Objects.requireNonNull(Members.field(call.target(), "delegate")), "query",
                    call.arguments()));
        }
        return null;
    }

    /** The dialect is unknown without a connection, so both count. */
    private static Set<Effect> effectsOf(String sql) {
        return Stream.of(true, false).flatMap(isPostgres -> Tokens.split(sql, isPostgres).stream())
                .map(Effect::of).collect(Collectors.toSet());
    }
}
