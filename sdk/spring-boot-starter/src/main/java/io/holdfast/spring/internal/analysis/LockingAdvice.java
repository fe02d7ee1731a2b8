package io.holdfast.spring.internal.analysis;

import java.util.regex.Pattern;
import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;

/** Recognizes advice that holds a lock around its method, by its critical sections and by the names in its code. */
public final class LockingAdvice {

    private static final Pattern LOCK = Pattern.compile("(^|[^a-zA-Z])lock|Lock|Mutex|Synchronized");
    /** Advice that retries after a conflict has such names. */
    private static final Pattern CONFLICT = Pattern.compile("(?i)optimistic|pessimistic|dead.?lock|exception|retry");

    private LockingAdvice() {
    }

    public static boolean includes(Advisor advisor, ReachableCode code) {
        Class<?> type = AdviceKind.implementation(advisor);
        if (AdviceKind.of(advisor) != AdviceKind.OTHER) {
            return false;
        }
        if (namesLock(type.getSimpleName())) {
            return true;
        }
        String entry = advisor.getAdvice() instanceof AbstractAspectJAdvice aspect
                ? aspect.getAspectJAdviceMethod().getName()
                : "invoke";
        return !ReachableCode.isLibrary(type) && code.regionOf(type, signature -> signature.startsWith(entry + "("))
                .bodies().stream().anyMatch(LockingAdvice::proceedsUnderLock);
    }

    private static boolean proceedsUnderLock(ClassCode.Body body) {
        return body.locked().stream().anyMatch(LockingAdvice::proceeds)
                || body.calls().stream().anyMatch(call -> proceeds(call) || call.name().startsWith("lambda$"))
                        && body.calls().stream().anyMatch(call -> !call.owner().startsWith("java.")
                                && namesLock(call.owner().replaceFirst(".*\\.", "") + "." + call.name()));
    }

    private static boolean proceeds(ClassCode.Member call) {
        return call.name().equals("proceed");
    }

    private static boolean namesLock(String name) {
        return LOCK.matcher(name).find() && !CONFLICT.matcher(name).find();
    }
}
