package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import java.util.List;
import java.util.stream.Stream;

/**
 * All application code that a method or lambda reaches.
 *
 * @param calls those that leave an object, nearest first
 */
public record CodeRegion(List<Call> calls, List<ClassCode.Body> bodies) {

    /** The names of the classes that it instantiates. */
    public Stream<String> created() {
        return bodies.stream().flatMap(body -> body.created().stream()).distinct();
    }

    @SuppressWarnings("ReferenceEquality")
    public // other methods may pass equal lambdas
    boolean passes(ClassCode.Task task) {
        return bodies.stream().flatMap(body -> body.tasks().stream()).anyMatch(own -> own == task);
    }

    public Stream<ClassCode.Member> fields() {
        return bodies.stream().flatMap(body -> body.fields().stream()).distinct();
    }
}
