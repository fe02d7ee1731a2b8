package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IsolationConstants;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionOperations;

/**
 * The isolation that the {@code @Transactional} methods and templates below an operation declare. They join the transaction of its fence, and
 * Spring ignores it. Levels are the constants of {@link TransactionDefinition}. Thread-safe.
 */
final class CalledIsolation {

    /**
     * Code that declares READ COMMITTED, or begins its transaction with a lock, may read what has committed while it waited for that lock. An
     * earlier snapshot would hide that.
     */
    private enum FreshReads {
        NOT_NEEDED,
        NEEDED_BY_ALL,
        /** The other code may depend on a snapshot, or on the gap locks of InnoDB. */
        NEEDED_BY_SOME
    }

    static final CalledIsolation NONE = new CalledIsolation(TransactionDefinition.ISOLATION_DEFAULT,
            FreshReads.NOT_NEEDED, false);

    private static final TransactionAttributeSource SOURCE = new AnnotationTransactionAttributeSource(false);

    private final int strictest;
    /** Whether the methods would have transactions of their own without a fence. */
    private final boolean areSeparate;
    private volatile FreshReads freshReads;

    private CalledIsolation(int strictest, FreshReads freshReads, boolean areSeparate) {
        this.strictest = strictest;
        this.freshReads = freshReads;
        this.areSeparate = areSeparate;
    }

    static CalledIsolation of(ParticipantDefinition definition, Object participant, Collection<Method> operations) {
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            List<CodeRegion> regions = operations.stream().map(code::regionOf).toList();
            List<Call> calls = regions.stream().flatMap(region -> region.calls().stream()).toList();
            List<Integer> programmatic = Stream.concat(
                    operations.stream().flatMap(operation -> ofTemplates(code, operation)),
                    regions.stream().flatMap(CodeRegion::fields).flatMap(IsolationConstants::level))
                    .toList();
            int strictest = Stream.concat(programmatic.stream(), calls.stream().flatMap(CalledIsolation::declaredBy))
                    .max(Integer::compare).orElse(TransactionDefinition.ISOLATION_DEFAULT);
            return new CalledIsolation(strictest, programmatic.contains(TransactionDefinition.ISOLATION_READ_COMMITTED)
                    ? FreshReads.NEEDED_BY_SOME
                    : freshReads(code, calls), true);
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return new CalledIsolation(TransactionDefinition.ISOLATION_DEFAULT, FreshReads.NOT_NEEDED, true);
        }
    }

    private static Stream<Integer> ofTemplates(ReachableCode code, Method operation) {
        return code.fieldsOf(operation, TransactionOperations.class).stream()
                .flatMap(field -> field.value() instanceof TransactionDefinition template
                        ? joining(template)
                        : Stream.empty());
    }

    private static Stream<Integer> declaredBy(Call call) {
        return call.type().getName().startsWith("java.")
                ? Stream.empty()
                : call.method().stream()
                        .flatMap(method -> Stream.ofNullable(SOURCE.getTransactionAttribute(method, call.type())))
                        .flatMap(CalledIsolation::joining);
    }

    private static Stream<Integer> joining(TransactionDefinition declared) {
        return TransactionalMethods.leavesTransaction(declared)
                ? Stream.empty()
                : Stream.of(declared.getIsolationLevel());
    }

    private static FreshReads freshReads(ReachableCode code, List<Call> calls) {
        Set<String> covered = calls.stream()
                .filter(call -> declaredBy(call)
                        .anyMatch(level -> level == TransactionDefinition.ISOLATION_READ_COMMITTED))
                .flatMap(call -> Stream.concat(Stream.of(call), code.regionOf(call).calls().stream()))
                .map(CalledIsolation::target).collect(Collectors.toSet());
        if (covered.isEmpty()) {
            return FreshReads.NOT_NEEDED;
        }
        return calls.stream().filter(call -> !covered.contains(target(call)))
                .anyMatch(call -> WritingCalls.isAnyQuery(call)
                        || WritingCalls.beginsTransaction(call))
                                ? FreshReads.NEEDED_BY_SOME
                                : FreshReads.NEEDED_BY_ALL;
    }

    private static String target(Call call) {
        return WritingCalls.receiverOf(call).getName() + "." + call.signature();
    }

    /** For an operation that is itself {@code @Transactional}: without a fence its methods would have its snapshot too. */
    CalledIsolation withinTransaction() {
        return new CalledIsolation(strictest, FreshReads.NOT_NEEDED, false);
    }

    /**
     * For a transaction with REPEATABLE READ; null if its calls would share a snapshot in any case.
     *
     * @param canRaise false if another level would fail every later operation, and not only those that need it
     */
    @Nullable
    EarlySnapshot watchSnapshot(boolean canRaise) {
        return areSeparate ? new EarlySnapshot(canRaise ? this::raise : FenceIsolation::fixedLevel) : null;
    }

    private RuntimeException raise() {
        freshReads = FreshReads.NEEDED_BY_SOME;
        return new EarlySnapshot.HidesRowsException();
    }

    /** The level at which all the methods are correct. SERIALIZABLE satisfies both those that need a snapshot and those that must not have one. */
    int levelOn(int ofPool) {
        int level = Math.max(ofPool, strictest);
        if (level != TransactionDefinition.ISOLATION_REPEATABLE_READ || freshReads == FreshReads.NOT_NEEDED) {
            return level;
        }
        return freshReads == FreshReads.NEEDED_BY_ALL && strictest < level
                ? TransactionDefinition.ISOLATION_READ_COMMITTED
                : TransactionDefinition.ISOLATION_SERIALIZABLE;
    }
}
