package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.setting.Waiver;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Distinguishes the application's statement from the queries that Seata's AT template runs around it. Confined to its thread. */
final class ApplicationStatement {

    private static final ThreadLocal<@Nullable ApplicationStatement> RUNNING = new ThreadLocal<>();

    private @Nullable Connection connection;
    private boolean hasSucceeded;

    private ApplicationStatement() {
    }

    static Hook hook() {
        return Hook.onSeata("rm.datasource.exec.ExecuteTemplate",
                ElementMatchers.named("execute").and(ElementMatchers.takesArguments(4)),
                call -> Seata.isAt() && !Waiver.UNLOCKED_TABLES.listsAll()
                        ? new ApplicationStatement().observe(call)
                        : null);
    }

    /** Returns whether the statement that has reached a driver's connection is the application's. */
    static boolean recognize(Connection connection) {
        ApplicationStatement running = RUNNING.get();
        if (running != null) {
            running.connection = connection;
        }
        return (running != null || !Scope.AT_TEMPLATE.isEntered() || !Seata.isAt()) && !Scope.INTERNAL.isEntered()
                && !ClientReads.readsMetadata();
    }

    private Completion observe(Call call) {
        Object callback = call.argument(2);
        Class<?> type = Seata.type("rm.datasource.exec.StatementCallback");
        call.arguments()[2] = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> {
                    RUNNING.set(this);
                    try {
                        Object result = Members.call(callback, method.getName(), arguments);
                        hasSucceeded = true;
                        return result;
                    } finally {
                        RUNNING.remove();
                    }
                });
        return () -> {
            if (connection != null && hasSucceeded && call.failure() != null) {
                // The database has granted the row, but the server has not.
                HeldLocks.release(connection);
            }
        };
    }
}
