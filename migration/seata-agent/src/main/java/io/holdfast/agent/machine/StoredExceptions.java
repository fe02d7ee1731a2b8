package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import net.bytebuddy.matcher.ElementMatchers;

/** The engine logs the exception of a state before it follows the {@code Catch}, so one that the log rejects would skip the compensation. */
final class StoredExceptions {
    /** That of MySQL's {@code BLOB}. */
    private static final int MAX_BYTES = 65_535;
    private static final int MAX_SUMMARY_CHARS = 2_000;

    private StoredExceptions() {
    }

    static Hook hook() {
        return Hook.onSeata("saga.engine.serializer.impl.ExceptionSerializer",
                ElementMatchers.named("serialize").and(ElementMatchers.takesArguments(Exception.class)),
                call -> () -> summarizeIfUnfit(call));
    }

    private static void summarizeIfUnfit(Call call) {
        byte[] stored = (byte[]) call.result();
        if (call.failure() != null || stored != null && stored.length > MAX_BYTES) {
            Throwable failure = (Throwable) call.argument(0);
            String text = failure + (failure.getCause() == null ? "" : ", caused by " + failure.getCause());
            Exception summary = new IllegalStateException(
                    text.substring(0, Math.min(text.length(), MAX_SUMMARY_CHARS)));
            summary.setStackTrace(new StackTraceElement[0]);
            call.returnInstead(Members.call(call.type(), "serializeByObjectOutput", summary));
        }
    }
}
