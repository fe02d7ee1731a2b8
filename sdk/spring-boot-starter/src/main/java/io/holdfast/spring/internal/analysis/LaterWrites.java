package io.holdfast.spring.internal.analysis;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Tells from class files whether the callers on this thread may write to a database after their current calls have returned. Thread-safe. */
public final class LaterWrites {

    private final ConfigurableListableBeanFactory beans;
    private final Map<ClassCode.Position, Boolean> known = new ConcurrentHashMap<>();

    public LaterWrites(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** @param ofApplication any object of an application class */
    public boolean arePossible(Object ofApplication) {
        List<StackFrame> stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.toList());
        return IntStream.range(1, stack.size())
                .filter(i -> ReachableCode.isApplication(stack.get(i).getDeclaringClass()))
                .mapToObj(i -> position(stack.get(i), stack.get(i - 1)))
                .anyMatch(position -> known.computeIfAbsent(position, missing -> follow(position, ofApplication)));
    }

    private static ClassCode.Position position(StackFrame caller, StackFrame callee) {
        return new ClassCode.Position(caller.getDeclaringClass(), caller.getMethodName() + caller.getDescriptor(),
                caller.getLineNumber(), callee.getMethodName());
    }

    private boolean follow(ClassCode.Position position, Object ofApplication) {
        try {
            return new ReachableCode(beans, ofApplication).regionAfter(position).calls().stream()
                    .anyMatch(call -> WritingCalls.includes(call) || WritingCalls.beginsTransaction(call));
        } catch (LinkageError | TypeNotPresentException unknown) {
            return true;
        }
    }
}
