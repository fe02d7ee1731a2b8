package io.holdfast.spring.internal.participant;

import io.holdfast.api.Confirm;
import io.holdfast.client.internal.participant.ParticipantAdvice;
import io.holdfast.client.internal.payload.ArgumentChanges;
import io.holdfast.client.internal.payload.Arguments;
import io.holdfast.client.internal.payload.HiddenValues;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ArgumentUses;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.check.BatchedConfirmCheck;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.check.SelfCallCheck;
import io.holdfast.spring.internal.check.SilentRollbacks;
import io.holdfast.spring.internal.jdbc.OperationWatch;
import io.holdfast.spring.internal.jdbc.UncommittedWrites;
import io.holdfast.spring.internal.jpa.EntitiesWithoutTransaction;
import io.holdfast.spring.internal.routing.DataSourceSelectors;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.LocalTry;
import io.holdfast.spring.internal.transaction.MyBatisBatches;
import io.holdfast.spring.internal.transaction.SharedTransaction;
import io.holdfast.spring.internal.transaction.UnfinishedTransactions;
import io.holdfast.spring.internal.transaction.VersionConflicts;
import io.holdfast.spring.internal.workflow.DecidingReads;
import io.holdfast.spring.internal.workflow.SagaStarters;
import io.holdfast.spring.internal.workflow.UndoReads;
import io.holdfast.spring.internal.workflow.WorkflowThreadLocals;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Invokes the operations of a participant bean through its Spring advice. Thread-safe. */
final class AdvisedParticipant implements ParticipantAdvice {

    /** The operations of one instance. A scoped participant has a new instance after each refresh. */
    private record Instance(AdviceChain chain, boolean isFixed, boolean exposesProxy,
            Map<Method, AdvisedOperation> operations, UnaryOperator<Gate> limit) {}

    private final ParticipantDefinition definition;
    private final Object bean;
    private final Object proxy;
    private final List<OperationWatch<?>> watches;
    private final List<Method> withEntityPayload;
    private final Map<Method, ArgumentChanges> argumentChanges;
    private final boolean checksPayloads;
    private final boolean checksHiddenValues;
    /** Null for a branch without a Confirm. */
    private final @Nullable Supplier<ArgumentUses> confirm;
    private volatile @Nullable Instance instance;
    private volatile @Nullable Method batched;
    private volatile WorkflowThreadLocals threadLocals = WorkflowThreadLocals.NONE;
    private volatile UndoReads undoReads = UndoReads.NONE;
    private volatile DecidingReads decidingReads = DecidingReads.NONE;
    private volatile Set<Method> sagaStarters = Set.of();

    /**
     * @param bean  the participant with its advice
     * @param proxy what the application sees in its place
     */
    AdvisedParticipant(ParticipantDefinition definition, Object bean, Object proxy) {
        this.definition = definition;
        this.bean = bean;
        this.proxy = proxy;

        checksPayloads = CheckSwitches.isOn(definition.beans(), GeneratedIdCheck.CODE);
        checksHiddenValues = GeneratedIdCheck.checksHiddenValues(definition.beans());
        confirm = definition.operations().stream().filter(operation -> operation.isAnnotationPresent(Confirm.class))
                .findFirst()
                .map(operation -> SingletonSupplier
                        .of(() -> ArgumentUses
                                .of(new ReachableCode(definition.beans(), AdviceChain.singletonTarget(bean)),
                                        ParticipantDefinition.implementation(operation,
                                                ClassUtils.getUserClass(AdviceChain.singletonTarget(bean))))))
                .orElse(null);
        watches = watchesOf(definition);
        withEntityPayload = definition.operations().stream()
                .filter(operation -> GeneratedIdCheck.appliesTo(definition, operation)).toList();
        argumentChanges = definition.operations().stream().distinct().collect(Collectors.toMap(operation -> operation,
                operation -> GeneratedIdCheck.argumentChanges(definition, operation)));
    }

    private static List<OperationWatch<?>> watchesOf(ParticipantDefinition definition) {
        List<OperationWatch<?>> watches = new ArrayList<>();
        if (Library.JDBC.isPresent()) {
            watches.add(UnfinishedTransactions.OF_OPERATION);
        }
        if (definition.style() != FenceStyle.SEPARATE && definition.style() != FenceStyle.NONE) {
            // The transaction of the fence ensures the rest.
            return watches;
        }
        if (Library.hasClass("com.baomidou.mybatisplus.extension.plugins.MybatisPlusInterceptor")) {
            watches.add(VersionConflicts.OF_OPERATION);
        }
        if (Library.HIBERNATE.isPresent()) {
            watches.add(EntitiesWithoutTransaction.OF_OPERATION);
        }
        if (Library.JDBC.isPresent()) {
            watches.add(UncommittedWrites.OF_OPERATION);
        }
        if (CheckSwitches.isOn(definition.beans(), SilentRollbacks.CODE)) {
            watches.add(SilentRollbacks.OF_OPERATION);
        }
        return watches;
    }

    /** @throws WrongSetupException if the participant cannot work as it is declared */
    void verify() {
        try {
            current();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("the participant of branch " + definition.branch() + " cannot be created",
                    e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a refresh replaces the instance
    private Instance current() throws Exception {
        Instance known = instance;
        if (known != null && known.isFixed()) {
            return known;
        }
        AdviceChain chain = AdviceChain.of(bean);
        if (known != null && known.chain().target() == chain.target()) {
            return known;
        }
        DataSourceSelectors selectors = new DataSourceSelectors(definition.beans());
        Map<Method, AdvisedOperation> operations = new HashMap<>();
        for (Method operation : definition.operations()) {
            operations.put(operation, new AdvisedOperation(definition, chain, operation, selectors));
        }
        verifyBatched(chain, operations);
        if (known == null) {
            new SelfCallCheck(definition, chain.targetClass()).verifyAnnotatedMethods();
            CollaboratorCheck.verify(definition, chain.target());
            CallerThreadLocals.verify(definition, bean);
            if (Library.HIBERNATE.isPresent()) {
                CallerFilters.verify(definition, bean);
            }
            threadLocals = WorkflowThreadLocals.of(definition, chain.target());
            undoReads = UndoReads.of(definition, chain.target());
            decidingReads = DecidingReads.of(definition, chain.target());
            sagaStarters = SagaStarters.of(definition, chain.target());
        }
        Instance created = new Instance(chain, chain.hasFixedTarget(), chain.exposesProxy(), operations,
                SecondConnections.limitFor(definition, chain.target()));
        instance = created;
        return created;
    }

    @Override
    public @Nullable Object invoke(Object participant, Method method, @Nullable Object[] arguments, Gate fence)
            throws Exception {
        Instance current = current();
        Gate gate = current.limit().apply(fence);
        for (OperationWatch<?> watch : watches) {
            gate = watch.within(gate);
        }
        if (withEntityPayload.contains(method)) {
            gate = GeneratedIdCheck.within(gate, Arguments.asInput(arguments));
        }
        if (checksHiddenValues && argumentChanges.containsValue(ArgumentChanges.REFUSED)
                && !ParticipantDefinition.isPhaseTwo(method) && definition.style() != FenceStyle.STEPS) {
            gate = withoutHiddenValues(gate, arguments);
        }
        gate = decidingReads.within(gate);
        AdvisedOperation operation = Objects.requireNonNull(current.operations().get(method));
        if (!current.exposesProxy()) {
            return operation.invoke(arguments, gate);
        }
        Object previous = expose(proxy);
        try {
            return operation.invoke(arguments, gate);
        } finally {
            expose(previous);
        }
    }

    @Override
    public Object target(Object participant) {
        Instance known = instance;
        return known == null ? participant : known.chain().target();
    }

    @Override
    public List<ThreadLocal<?>> threadLocals() {
        return threadLocals.read();
    }

    @Override
    public boolean startsSagasInOneTransaction(Method operation) {
        return sagaStarters.contains(operation);
    }

    @Override
    public ArgumentChanges argumentChanges(Method operation) {
        return checksPayloads && Library.JDBC.isPresent() && LocalTry.isRunning()
                ? ArgumentChanges.REFUSED
                : argumentChanges.getOrDefault(operation, ArgumentChanges.ALLOWED);
    }

    @Override
    public void useInBatches(Method confirm) {
        batched = confirm;
        Instance known = instance;
        if (known != null) {
            verifyBatched(known.chain(), known.operations());
        }
    }

    private void verifyBatched(AdviceChain chain, Map<Method, AdvisedOperation> operations) {
        if (batched != null) {
            Objects.requireNonNull(operations.get(batched)).requireBatchable();
            BatchedConfirmCheck.verify(definition, chain.target(), batched);
        }
    }

    @Override
    public BooleanSupplier watchTransaction() {
        return Library.JDBC.isPresent() ? SharedTransaction.watch() : () -> true;
    }

    @Override
    public boolean mayUseOtherSystems() {
        return definition.isFenceNamed();
    }

    @Override
    public void beforeCopy(List<?> arguments) {
        if (CurrentScope.isDecidedHere()) {
            // A queued insert has not assigned its key yet.
            MyBatisBatches.runQueued();
        }
        watch(CallerPayloads.Direction.ARGUMENTS, arguments);
    }

    @Override
    public void beforeReturn(Object result) {
        watch(CallerPayloads.Direction.RESULT, List.of(result));
    }

    /** A caller without a database transaction may change the collections of a single record, as existing programs do. */
    private void watch(CallerPayloads.Direction direction, List<?> values) {
        if (checksPayloads && confirm != null && (argumentChanges.containsValue(ArgumentChanges.REFUSED)
                || Library.JDBC.isPresent() && DatabaseTransaction.current() != null)) {
            CallerPayloads.watch(new CallerPayloads.Receiver(definition.branch(), confirm), direction, values);
        }
    }

    /** Within the fence, so that a Try or action that has left such a value for phase 2 is rolled back. */
    private static Gate withoutHiddenValues(Gate fence, @Nullable Object[] arguments) {
        return remainder -> fence.pass(() -> {
            Object result = remainder.call();
            HiddenValues.requireNone(Arrays.asList(arguments, result));
            return result;
        });
    }

    @Override
    public boolean isReadByUndo(Field field) {
        return undoReads.test(field);
    }

    /** Sets {@link AopContext#currentProxy}, which has no public setter, and returns its previous value. */
    private static @Nullable Object expose(@Nullable Object proxy) {
        Method setter = Objects
                .requireNonNull(ReflectionUtils.findMethod(AopContext.class, "setCurrentProxy", Object.class));
        ReflectionUtils.makeAccessible(setter);
        return ReflectionUtils.invokeMethod(setter, null, new @Nullable Object[]{proxy});
    }
}
