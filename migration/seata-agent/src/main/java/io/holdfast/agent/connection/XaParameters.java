package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The parameters of a prepared XA statement, which neither the client nor JDBC exposes. Confined like its statement. */
final class XaParameters {

    private static final String PREPARED = "rm.datasource.xa.PreparedStatementProxyXA";
    /** By the statement that the client's proxy wraps. */
    private static final Map<Object, XaParameters> ALL = Collections.synchronizedMap(new WeakHashMap<>());
    private static final ThreadLocal<@Nullable XaParameters> RUNNING = new ThreadLocal<>();

    private final Map<Integer, Object> current = new HashMap<>();
    private final List<Map<Integer, Object>> batch = new ArrayList<>();

    private XaParameters() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata(PREPARED, nameStartsWith("set").and(takesArgument(0, int.class)),
                        call -> after(call, parameters -> parameters.set(call))),
                Hook.onSeata(PREPARED, "addBatch",
                        call -> after(call, parameters -> parameters.batch.add(new HashMap<>(parameters.current)))),
                Hook.onSeata("rm.datasource.xa.StatementProxyXA", namedOneOf("clearBatch", "executeBatch"),
                        call -> () -> of(call).batch.clear()),
                Hook.onSeata("rm.datasource.xa.ExecuteTemplateXA", named("execute"), call -> {
                    RUNNING.set(ALL.get(call.argument(2)));
                    return RUNNING::remove;
                }));
    }

    /** One set for each execution of the running statement. */
    static List<Map<Integer, Object>> running(boolean isBatch) {
        XaParameters parameters = RUNNING.get();
        if (parameters == null) {
            return Collections.singletonList(Collections.emptyMap());
        }
        return isBatch && !parameters.current.isEmpty()
                ? parameters.batch
                : Collections.singletonList(parameters.current);
    }

    private static Completion after(Call call, Consumer<XaParameters> change) {
        return () -> {
            if (call.failure() == null) {
                change.accept(of(call));
            }
        };
    }

    private static XaParameters of(Call call) {
        return ALL.computeIfAbsent(Members.field(call.target(), "targetStatement"), statement -> new XaParameters());
    }

    private void set(Call setter) {
        if (setter.arguments().length > 1) {
            current.put((Integer) setter.argument(0), setter.name().equals("setNull") ? null : setter.arguments()[1]);
        }
    }
}
