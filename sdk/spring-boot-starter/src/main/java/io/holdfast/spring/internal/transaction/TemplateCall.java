package io.holdfast.spring.internal.transaction;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Optional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A call of a {@code TransactionTemplate} within the transaction of a fence. Spring does not report where a template that joins begins and
 * ends, so the stack identifies it. The iterations of a loop are therefore equal.
 *
 * @param site the instructions that lead from the fence to the outermost template
 */
record TemplateCall(List<Instruction> site) {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    record Instruction(Class<?> type, String method, int index) {}

    static Optional<TemplateCall> current() {
        List<StackFrame> frames = STACK
                .walk(all -> all.takeWhile(frame -> frame.getDeclaringClass() != SpringTransactions.class).toList());
        for (int i = frames.size() - 1; i >= 0; i--) {
            if (frames.get(i).getDeclaringClass() == TransactionTemplate.class) {
                return Optional.of(new TemplateCall(frames.subList(i + 1, frames.size()).stream()
                        .map(frame -> new Instruction(frame.getDeclaringClass(), frame.getMethodName(),
                                frame.getByteCodeIndex()))
                        .toList()));
            }
        }
        return Optional.empty();
    }

    /** Whether one template runs within another. */
    static boolean isNested() {
        return STACK.walk(all -> all.takeWhile(frame -> frame.getDeclaringClass() != SpringTransactions.class)
                .filter(frame -> frame.getDeclaringClass() == TransactionTemplate.class).count()) > 1;
    }

    static boolean isRunning() {
        return current().isPresent();
    }
}
