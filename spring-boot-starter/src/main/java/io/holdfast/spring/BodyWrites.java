package io.holdfast.spring;

import io.holdfast.client.CurrentScope;
import io.holdfast.processor.IntendedWrites;
import org.springframework.util.ClassUtils;

/** Refuses a statement that the body of a global transaction executes without a database transaction. It would remain after a cancel. */
final class BodyWrites {

    /** The code of the compiler's warning about the same mistake. */
    static final String CODE = "T13";
    static final String ADVICE = "that would stay when the rest is cancelled. Make it a branch, or run it in"
            + " TransactionContext.independently if it is meant to stay";

    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final boolean HAS_PROCESSOR = ClassUtils.isPresent("io.holdfast.processor.IntendedWrites",
            BodyWrites.class.getClassLoader());

    private BodyWrites() {
    }

    /** @throws IllegalStateException before a statement that is refused */
    static void check(String sql) {
        if (CurrentScope.isInBody() && SqlText.mayChangeData(sql) && !isIntended() && CurrentScope.wouldWriteInBody()) {
            throw new IllegalStateException(
                    "[holdfast " + CODE + "] a statement writes in a global transaction, outside"
                            + " a branch: " + ADVICE);
        }
    }

    /** Whether a method of the body has suppressed the warning. */
    private static boolean isIntended() {
        return HAS_PROCESSOR && WALKER.walk(frames -> frames
                .anyMatch(frame -> IntendedWrites.includes(frame.getDeclaringClass(), frame.getMethodName())));
    }
}
