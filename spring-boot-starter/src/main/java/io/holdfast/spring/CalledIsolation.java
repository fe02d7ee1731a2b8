package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.stream.Stream;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionOperations;

/** The isolation that the {@code @Transactional} methods and templates below an operation declare. They join the transaction of its fence, and Spring ignores it. */
final class CalledIsolation {

    private CalledIsolation() {
    }

    /** The strictest level, as a constant of {@link TransactionDefinition}. */
    static int of(ParticipantDefinition definition, Object participant, Collection<Method> operations) {
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        TransactionAttributeSource source = new AnnotationTransactionAttributeSource(false);
        try {
            Stream<TransactionDefinition> declared = operations.stream()
                    .flatMap(operation -> code.from(operation).stream())
                    .filter(call -> !call.type().getName().startsWith("java."))
                    .flatMap(call -> call.method().stream()
                            .flatMap(method -> Stream.ofNullable(source.getTransactionAttribute(method, call.type()))));
            Stream<TransactionDefinition> ofTemplates = operations.stream()
                    .flatMap(operation -> code.fieldsOf(operation, TransactionOperations.class).stream())
                    .flatMap(field -> field.value() instanceof TransactionDefinition template
                            ? Stream.of(template)
                            : Stream.empty());
            return Stream.concat(declared, ofTemplates)
                    .filter(attribute -> !DeclaredTransaction.leavesTransaction(attribute))
                    .mapToInt(TransactionDefinition::getIsolationLevel).max()
                    .orElse(TransactionDefinition.ISOLATION_DEFAULT);
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return TransactionDefinition.ISOLATION_DEFAULT;
        }
    }
}
