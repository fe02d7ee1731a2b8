package io.holdfast.spring.internal.jdbc;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.processor.internal.IntendedWrites;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.lang.reflect.Method;
import java.sql.Connection;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Refuses the statement of a {@link StrayWrite}. */
public final class BodyWrites {

    /** The code of the compiler's warning about the same mistake. */
    public static final String CODE = "T13";

    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final boolean HAS_PROCESSOR = ClassUtils.isPresent("io.holdfast.processor.internal.IntendedWrites",
            BodyWrites.class.getClassLoader());

    private static final ThreadLocal<Long> INTENDED = ThreadLocal.withInitial(() -> 0L);

    private BodyWrites() {
    }

    /** @throws IllegalStateException before a statement that is refused */
    public static void check(String sql) {
        if (StrayWrite.isPossible() && SqlText.mayChangeData(sql)) {
            checkWrite("a statement writes" + SqlText.target(sql).map(table -> " to " + table).orElse(""));
        }
    }

    /** As {@link #check(String)}, but it accepts the call of a procedure that only reads. */
    public static void check(String sql, Connection connection) {
        if (StrayWrite.isPossible() && !WritingFunctions.isReadingCall(sql, connection)) {
            check(sql);
        }
    }

    /** Whether only the catalog shows if a statement is refused. */
    public static boolean isCall(String sql) {
        return StrayWrite.isPossible() && ReadingRoutines.calledBy(sql).isPresent();
    }

    /** Whether {@link #checkFunctions} may refuse a statement. Cheap. */
    public static boolean mayCallFunction(String sql) {
        return StrayWrite.isPossible() && WritingFunctions.mayBeCalledBy(sql);
    }

    /** As {@link #check}, for a query that calls a stored function which writes. */
    public static void checkFunctions(String sql, Connection connection) {
        if (StrayWrite.isPossible() && WritingFunctions.areCalledBy(sql, connection)) {
            checkWrite(
                    "a query calls a stored function that writes (one that the database user cannot read needs READS SQL DATA)");
        }
    }

    /** How many writes of this thread were allowed because their method has suppressed the check. */
    public static long intendedOnThread() {
        return INTENDED.get();
    }

    /** As {@link #check}, for a write that is certain. */
    public static void checkWrite() {
        checkWrite("a statement writes");
    }

    private static void checkWrite(String subject) {
        if (isIntended()) {
            INTENDED.set(INTENDED.get() + 1);
            return;
        }
        StrayWrite stray = StrayWrite.ofCurrentThread();
        if (stray != null) {
            stray.refuse("[holdfast " + CODE + "] " + subject + " " + stray.explanation());
        }
    }

    /** Whether a method of the body has suppressed the warning. */
    private static boolean isIntended() {
        return HAS_PROCESSOR && WALKER
                .walk(frames -> frames.anyMatch(frame -> isIntended(ClassUtils.getUserClass(frame.getDeclaringClass()),
                        frame.getMethodName())));
    }

    public static boolean areRefused(ListableBeanFactory beans, Class<?> type, Method body) {
        return CheckSwitches.isOn(beans, CODE) && !isIntended(type, body.getName());
    }

    private static boolean isIntended(Class<?> type, String method) {
        return HAS_PROCESSOR && IntendedWrites.includes(type, method);
    }
}
