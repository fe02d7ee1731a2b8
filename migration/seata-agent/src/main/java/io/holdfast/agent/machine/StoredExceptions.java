package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;

/** The engine logs the exception of a state before it follows the {@code Catch}, so one that the log rejects would skip the compensation. */
final class StoredExceptions {
    private static final String SERIALIZER = "saga.engine.serializer.impl.ExceptionSerializer";
    /** That of MySQL's {@code BLOB}. */
    private static final int MAX_BYTES = 65_535;
    private static final int MAX_SUMMARY_CHARS = 2_000;

    private StoredExceptions() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.onSeata(SERIALIZER,
                        ElementMatchers.named("serialize").and(ElementMatchers.takesArguments(Exception.class)),
                        call -> () -> summarizeIfUnfit(call)),
                Hook.onSeata(SERIALIZER,
                        ElementMatchers.named("deserialize").and(ElementMatchers.takesArguments(byte[].class)),
                        call -> () -> replaceIfUnreadable(call)));
    }

    private static void summarizeIfUnfit(Call call) {
        byte[] stored = (byte[]) call.result();
        if (call.failure() != null || stored != null && stored.length > MAX_BYTES) {
            call.returnInstead(
                    Members.call(call.type(), "serializeByObjectOutput", summarize("", (Throwable) call.argument(0))));
        }
    }

    /** Since 2.7, the client refuses to read the classes of applications and drivers, which would fail each recovery. So does a removed class. */
    private static void replaceIfUnreadable(Call call) {
        Throwable failure = call.failure();
        if (failure instanceof RuntimeException) {
            call.returnInstead(summarize("the exception in the state log is unreadable: ", failure));
        }
    }

    private static Exception summarize(String prefix, Throwable failure) {
        String text = prefix + failure + (failure.getCause() == null ? "" : ", caused by " + failure.getCause());
        Exception summary = new IllegalStateException(text.substring(0, Math.min(text.length(), MAX_SUMMARY_CHARS)));
        summary.setStackTrace(new StackTraceElement[0]);
        return summary;
    }
}
