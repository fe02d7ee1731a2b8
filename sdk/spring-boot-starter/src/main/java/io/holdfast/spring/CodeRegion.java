package io.holdfast.spring;

import io.holdfast.spring.ReachableCode.Call;
import java.util.List;
import java.util.stream.Stream;

/**
 * All application code that a method or lambda reaches.
 *
 * @param calls those that leave an object, nearest first
 */
record CodeRegion(List<Call> calls, List<ClassCode.Body> bodies) {

    /** The names of the classes that it instantiates. */
    Stream<String> created() {
        return bodies.stream().flatMap(body -> body.created().stream()).distinct();
    }

    @SuppressWarnings("ReferenceEquality") // other methods may pass equal lambdas
    boolean passes(ClassCode.Task task) {
        return bodies.stream().flatMap(body -> body.tasks().stream()).anyMatch(own -> own == task);
    }

    Stream<ClassCode.Member> fields() {
        return bodies.stream().flatMap(body -> body.fields().stream()).distinct();
    }
}
