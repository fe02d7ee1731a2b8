package io.holdfast.spring.internal.transaction;

import io.holdfast.client.Saga;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check T17: a transactional listener waits for a Saga inside a database transaction, or starts one in a transaction that cannot
 * hold its marker. That call is refused, but Spring only logs the exception of a listener. So this fails the publisher, which can still roll back. Thread-safe.
 */
final class ListenerSagaCheck {

    static final String CODE = CheckSwitches.LISTENERS;
    private static final Set<String> TEMPLATES = Set.of(TransactionTemplate.class.getName(),
            TransactionOperations.class.getName());

    private final Supplier<Optional<String>> problem;

    /** @param declared null for a template in that method */
    private record InTransaction(Method method, @Nullable TransactionAttribute declared, CodeRegion region) {

        String name() {
            return method.getDeclaringClass().getSimpleName() + "." + method.getName();
        }
    }

    ListenerSagaCheck(ConfigurableListableBeanFactory beans, String beanName, Method listener) {
        problem = SingletonSupplier.of(() -> CheckSwitches.isOn(beans, CODE)
                ? find(beans, AdviceChain.singletonTarget(beans.getBean(beanName)), listener)
                : Optional.<String>empty());
    }

    /** The listener of an operation may start a Saga in a transaction, as the operation may. */
    void onEvent() {
        if (ClientRuntime.operation() == null) {
            problem.get().ifPresent(found -> {
                throw new IllegalStateException("[holdfast " + CODE + "] a listener of this event " + found);
            });
        }
    }

    private static Optional<String> find(ConfigurableListableBeanFactory beans, Object bean, Method listener) {
        // Any other lambda may run on another thread, or after the commit.
        ReachableCode code = new ReachableCode(beans, bean, callee -> !isTemplate(callee));
        try {
            for (InTransaction scope : transactionsOf(code, ClassUtils.getUserClass(bean), listener)) {
                if (callsSaga(code, scope.region(), "run")) {
                    return Optional.of("waits for a Saga in the database transaction of " + scope.name()
                            + ". Use start() instead of run(), or call it outside that transaction");
                }
                if (callsSaga(code, scope.region(), "start") && lacksMarkers(beans, scope.declared())) {
                    return Optional.of("starts a Saga in the database transaction of " + scope.name()
                            + ", which needs the fence table to commit with it. Create that table in the same database and select it with"
                            + " holdfast.branches.messages.fence, or start the Saga outside that transaction");
                }
            }
            return Optional.empty();
        } catch (LinkageError | TypeNotPresentException refusedWhenItRuns) {
            return Optional.empty();
        }
    }

    private static List<InTransaction> transactionsOf(ReachableCode code, Class<?> type, Method listener) {
        List<InTransaction> all = new ArrayList<>();
        if (TransactionalMethods.hasTransaction(listener, type)) {
            all.add(new InTransaction(listener, TransactionalMethods.of(listener, type), code.regionOf(listener)));
        }
        code.lambdasOf(listener).stream().filter(lambdas -> isTemplate(lambdas.task().callee()))
                .forEach(lambdas -> all.add(new InTransaction(listener, null, code.regionOf(lambdas))));
        code.from(listener).stream().filter(call -> ReachableCode.isApplication(call.type()))
                .forEach(
                        call -> call.method().filter(method -> TransactionalMethods.hasTransaction(method, call.type()))
                                .ifPresent(method -> all.add(new InTransaction(method,
                                        TransactionalMethods.of(method, call.type()), code.regionOf(call)))));
        return all;
    }

    private static boolean lacksMarkers(ConfigurableListableBeanFactory beans,
            @Nullable TransactionAttribute declared) {
        MarkerDatabase markers = beans.getBeanProvider(MarkerDatabase.class).getIfUnique();
        if (markers == null || declared != null && declared.isReadOnly()) {
            return false;
        }
        DataSource database = markers.databaseOfMarkers();
        if (database == null || declared == null) {
            return database == null;
        }
        String qualifier = declared.getQualifier();
        TransactionManager manager = qualifier == null || qualifier.isEmpty()
                ? beans.getBeanProvider(TransactionManager.class).getIfUnique()
                : BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, qualifier);
        if (!(manager instanceof ResourceTransactionManager)) {
            return false;
        }
        DataSource managed = TransactionGuard.databaseOf(manager);
        return managed == null || !OtherDatabases.sharesTransaction(managed, database);
    }

    private static boolean isTemplate(ClassCode.Member callee) {
        return TEMPLATES.contains(callee.owner());
    }

    /** Other than in the methods that leave the transaction. */
    private static boolean callsSaga(ReachableCode code, CodeRegion region, String method) {
        List<Set<ClassCode.Member>> outside = region.calls().stream().filter(ListenerSagaCheck::leavesTransaction)
                .flatMap(call -> code.regionOf(call).bodies().stream()).map(ClassCode.Body::calls).toList();
        return region.bodies().stream().map(ClassCode.Body::calls).filter(calls -> !outside.contains(calls))
                .flatMap(Set::stream)
                .anyMatch(call -> call.owner().equals(Saga.class.getName()) && call.name().equals(method));
    }

    private static boolean leavesTransaction(Call call) {
        return WritingCalls.annotations(call).contains(Async.class) || TransactionalMethods.suspends(call);
    }
}
