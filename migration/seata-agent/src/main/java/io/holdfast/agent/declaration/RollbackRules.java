package io.holdfast.agent.declaration;

import java.util.stream.Stream;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.description.type.TypeDescription;

/** The rules of one {@code @GlobalTransactional}. The client would match a class with every exception whose name contains its own. Immutable. */
final class RollbackRules {

    private static final String ROLLBACK = "rollbackFor";

    private enum Match {
        ROLLBACK, COMMIT, NONE
    }

    private final AnnotationDescription transaction;

    RollbackRules(AnnotationDescription transaction) {
        this.transaction = transaction;
    }

    /** Given any rule, the client commits after an exception that matches none. That is never intended for an unchecked one. */
    boolean demandRollback(Throwable thrown) {
        Throwable failure = unwrap(thrown);
        Match match = closestMatch(failure);
        return match == Match.ROLLBACK
                || match == Match.NONE && (failure instanceof RuntimeException || failure instanceof Error
                        || classes(ROLLBACK).length + patterns(ROLLBACK).length == 0);
    }

    boolean demandCommit(Throwable thrown) {
        return closestMatch(unwrap(thrown)) == Match.COMMIT;
    }

    /** The client 2.0.0 wraps the exception of each intercepted method. */
    private static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return cause != null && "try to proceed invocation error".equals(thrown.getMessage()) ? unwrap(cause) : thrown;
    }

    private Match closestMatch(Throwable failure) {
        for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
            if (matches(ROLLBACK, type.getName())) {
                return Match.ROLLBACK;
            }
            if (matches("noRollbackFor", type.getName())) {
                return Match.COMMIT;
            }
        }
        return Match.NONE;
    }

    private boolean matches(String element, String name) {
        return Stream.of(classes(element)).map(TypeDescription::getName).anyMatch(name::equals)
                || Stream.of(patterns(element)).anyMatch(name::contains);
    }

    private TypeDescription[] classes(String element) {
        return transaction.getValue(element).resolve(TypeDescription[].class);
    }

    private String[] patterns(String element) {
        return transaction.getValue(element + "ClassName").resolve(String[].class);
    }
}
