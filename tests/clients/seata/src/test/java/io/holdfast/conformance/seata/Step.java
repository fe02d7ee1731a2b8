package io.holdfast.conformance.seata;

import java.util.List;
import java.util.stream.Stream;

/** Work that an application does inside a global transaction. The driver's {@code Commands} lists the kinds. */
record Step(String kind, String target, String argument) {

    static final Step THROW = new Step("throw", "", "");

    static Step of(String kind, Database database, String... statements) {
        return new Step(kind, database.name(), String.join("\n", statements));
    }

    static Step at(Database database, String sql) {
        return of("at", database, sql);
    }

    static List<List<String>> encode(Step... steps) {
        return Stream.of(steps).map(step -> List.of(step.kind, step.target, step.argument)).toList();
    }
}
