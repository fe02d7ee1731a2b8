package io.holdfast.tests.generated;

import io.holdfast.api.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The call of a branch, or a step of a workflow. It moves money in an account of its own, whose number is its id.
 *
 * @param scripts what the method of each operation does besides that
 * @param steps   of a workflow, which moves no money itself
 */
record Call(int id, Service service, Kind kind, Route route, Map<Operation, Script> scripts, List<Call> steps) {

    /** How the caller makes the call. Whether a direct call is local or remote follows from the two services. */
    enum Route {
        DIRECT,
        /** In a plan, side by side with the call before. */
        PARALLEL,
        /** From another thread of the body. */
        OTHER_THREAD,
        /** Through a request to the service of the branch, which joins the transaction. The caller ignores a failed Try. */
        JOINED,
        /** As {@link #JOINED}, but the first response is lost and the request is retried. */
        JOINED_TWICE
    }

    /** Different in each account, so that a payload that reaches the wrong call is noticed. */
    int amount() {
        return amountOf(id);
    }

    static int amountOf(int account) {
        return 10 + account;
    }

    Script script(Operation operation) {
        return scripts.getOrDefault(operation, Script.PLAIN);
    }

    /** That of Try or of the action. */
    Script forward() {
        return script(kind.forward());
    }

    Call with(Operation operation, Script script) {
        Map<Operation, Script> changed = new TreeMap<>(scripts);
        changed.put(operation, script);
        return new Call(id, service, kind, route, changed, steps);
    }

    Stream<Call> withDescendants() {
        Stream<Call> nested = scripts.values().stream().flatMap(Script::transactions)
                .flatMap(Transaction::allCalls);
        return Stream.of(Stream.of(this), steps.stream().flatMap(Call::withDescendants), nested)
                .flatMap(Function.identity());
    }
}
