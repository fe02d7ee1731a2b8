package io.holdfast.spring.internal.analysis;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Follows a future from the method that returns it to the classes that call that method.
 *
 * @param code by the signature of a method through which an operation enters a class, what it reaches of that class
 */
public record ReturnedFutures(Map<String, List<ClassCode.Body>> code) {

    private static final Pattern RETURNS_FUTURE = Pattern.compile(".*\\)L([\\w/]*(Future|FutureTask|CompletionStage)"
            + "|java/util/(List|Collection|Map)|kotlinx/coroutines/(Deferred|Job));");

    public boolean isAwaited(String signature) {
        return isAwaited(signature, new HashSet<>());
    }

    private boolean isAwaited(String signature, Set<String> followed) {
        return RETURNS_FUTURE.matcher(signature).matches() && followed.add(signature) && code.entrySet().stream()
                .filter(caller -> caller.getValue().stream().flatMap(body -> body.calls().stream())
                        .anyMatch(call -> call.signature().equals(signature)))
                .anyMatch(caller -> Handoff.waits(caller.getValue()) || isAwaited(caller.getKey(), followed));
    }
}
