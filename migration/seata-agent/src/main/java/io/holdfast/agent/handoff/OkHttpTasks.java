package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Hook;
import java.util.stream.Stream;

/** Follows the asynchronous calls of OkHttp. Its pool cannot, because the thread of one call submits the waiting calls of others. */
final class OkHttpTasks {

    private static final TaskMap<Origin> ORIGINS = new TaskMap<>();

    private OkHttpTasks() {
    }

    /** Of each two names, the first is that of version 3. */
    static Stream<Hook> hooks() {
        return Stream.of(Hook.on(named("okhttp3.Dispatcher"), namedOneOf("enqueue", "enqueue$okhttp"), call -> {
            Origin origin = ThreadOrigins.current().forNewTask();
            if (origin != null && !Infrastructure.isCalling()) {
                ORIGINS.attach(call.argument(0), origin);
            }
            return null;
        }), Hook.on(namedOneOf("okhttp3.RealCall$AsyncCall", "okhttp3.internal.connection.RealCall$AsyncCall"),
                namedOneOf("execute", "run"), call -> ThreadOrigins.current().enter(ORIGINS.get(call.target()))::run));
    }
}
