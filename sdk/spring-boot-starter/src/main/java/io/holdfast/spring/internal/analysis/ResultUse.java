package io.holdfast.spring.internal.analysis;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** What the application does with the result of the library call that this thread is in, according to its class files. */
public enum ResultUse {
    DISCARDED,
    /** In a variable or a log, or by a method without a result. */
    STORED,
    RETURNED,
    EXAMINED;

    private static final Set<String> TRANSACTION_BOUNDARIES = Set.of(TransactionAspectSupport.class.getName(),
            TransactionTemplate.class.getName());

    /** Whether any caller examines it; false if that is not known. Reads class files, so it is for rare events. */
    public static boolean isExamined() {
        return examiner(stack()) >= 0;
    }

    /** As {@link #isExamined()}, without the callers that get the result only after the commit. */
    public static boolean isExaminedInTransaction() {
        return examiner(stackOfTransaction()) >= 0;
    }

    /** Whether the method that examines it returns an object, such as a status, that its caller in the transaction discards. */
    public static boolean isOutcomeDiscarded() {
        List<StackFrame> stack = stackOfTransaction();
        int examiner = examiner(stack);
        for (int i = examiner + 1; examiner >= 0 && i < stack.size(); i++) {
            if (isCaller(stack, i)) {
                Set<ResultUse> uses = in(stack.get(i), stack.get(i - 1).getMethodName(), ResultFlow.OBJECT);
                if (!uses.contains(RETURNED) && !stack.get(i).getClassName().contains("$$")) {
                    return isLost(uses);
                }
            }
        }
        return false;
    }

    private static List<StackFrame> stackOfTransaction() {
        List<StackFrame> stack = stack();
        int boundary = stack.size() - 1;
        while (boundary >= 0 && !TRANSACTION_BOUNDARIES.contains(stack.get(boundary).getClassName())) {
            boundary--;
        }
        return boundary < 0 ? stack : stack.subList(0, boundary);
    }

    private static List<StackFrame> stack() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(frames -> frames.toList());
    }

    /** The index of the last frame that decides on it; negative if there is none. */
    private static int examiner(List<StackFrame> stack) {
        int entry = 0;
        while (entry < stack.size() && !Proxy.isProxyClass(stack.get(entry).getDeclaringClass())) {
            entry++;
        }
        int examiner = -1;
        for (int i = entry + 1; i < stack.size(); i++) {
            if (isFilter(stack.get(i).getDeclaringClass())
                    && !stack.get(i - 1).getClassName().startsWith("java.util.stream.")) {
                return stack.size() - 1;
            }
            if (isCaller(stack, i)) {
                Set<ResultUse> uses = in(stack.get(i), stack.get(i - 1).getMethodName(), ResultFlow.COUNT);
                if (uses.isEmpty() || isLost(uses)) {
                    return uses.isEmpty() ? examiner : -1;
                }
                examiner = examiner >= 0 || uses.contains(EXAMINED) ? i : -1;
                // A helper that returns true or false leaves the decision to its caller.
                if (examiner >= 0 && !stack.get(i).getDescriptor().matches(".*\\)(Z|Ljava/lang/Boolean;)")) {
                    return examiner;
                }
            }
        }
        return examiner;
    }

    /** An aspect passes the result on. */
    private static boolean isCaller(List<StackFrame> stack, int index) {
        return ReachableCode.isApplication(stack.get(index).getDeclaringClass())
                && !stack.get(index - 1).getMethodName().equals("proceed");
    }

    private static boolean isLost(Set<ResultUse> uses) {
        return uses.contains(DISCARDED) || uses.equals(Set.of(STORED));
    }

    /** The stage of a stream that calls the predicate of {@code filter}, and then the next stage. */
    private static boolean isFilter(Class<?> type) {
        Class<?> stage = type.getName().startsWith("java.util.stream.") ? type.getEnclosingClass() : null;
        Method creator = stage == null ? null : stage.getEnclosingMethod();
        return creator != null && creator.getName().equals("filter");
    }

    /** Of the calls with that name in the line of the frame. */
    private static Set<ResultUse> in(StackFrame frame, String callee, Pattern descriptors) {
        Map<String, VariableScopes> scopes = new HashMap<>();
        read(frame, descriptor -> scopes.computeIfAbsent(descriptor, overload -> new VariableScopes()));
        Set<ResultUse> uses = EnumSet.noneOf(ResultUse.class);
        read(frame, descriptor -> new ResultFlow(callee, descriptors, frame.getLineNumber(),
                scopes.getOrDefault(descriptor, new VariableScopes()), uses));
        return uses;
    }

    /** Visits the methods with the name of the frame, by their descriptors. */
    private static void read(StackFrame frame, Function<String, MethodVisitor> visitors) {
        ClassCode.read(frame.getDeclaringClass(), ClassReader.SKIP_FRAMES, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                    String[] exceptions) {
                return name.equals(frame.getMethodName()) ? visitors.apply(descriptor) : null;
            }
        });
    }
}
