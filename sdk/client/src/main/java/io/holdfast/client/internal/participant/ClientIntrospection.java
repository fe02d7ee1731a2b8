package io.holdfast.client.internal.participant;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Introspection;
import io.holdfast.client.internal.payload.PayloadStructure;
import io.holdfast.client.internal.support.Digests;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.fence.internal.workflow.StepPage;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the participants of a client, and records which branches it calls. Thread-safe. */
public final class ClientIntrospection implements Introspection {

    private static final int HASH_CHARS = 16;

    private final Map<String, Offer> offers;
    private final Map<Class<?>, ContractSummary> summaries = new ConcurrentHashMap<>();
    /** For each contract that was called, the branches of this process that have called it. */
    private final Map<Class<?>, Set<String>> callers = new ConcurrentHashMap<>();

    public ClientIntrospection(Map<String, Offer> offers) {
        this.offers = offers;
    }

    /** The name of the branch that runs on this thread; null for none. */
    public static @Nullable String currentBranch() {
        return Scope.current() instanceof BranchScope branch ? branch.branchName() : null;
    }

    /** @param caller the branch that makes the call; null for other code */
    public void recordCall(Contract contract, @Nullable String caller) {
        // Reads first, so that a repeated call takes no lock.
        Set<String> known = callers.get(contract.type());
        if (known == null) {
            known = callers.computeIfAbsent(contract.type(), type -> ConcurrentHashMap.newKeySet());
        }
        if (caller != null && !known.contains(caller)) {
            known.add(caller);
        }
    }

    @Override
    public List<BranchSummary> implemented() {
        return offers.values().stream()
                .map(offer -> new BranchSummary(summary(offer.contract().type()), offer.access().fenceKind(),
                        offer.access().evictionPolicy().orElse(""), calledBy(offer.branch())))
                .toList();
    }

    private List<String> calledBy(String branch) {
        return callers.entrySet().stream().filter(called -> called.getValue().contains(branch))
                .map(called -> Contract.of(called.getKey()).name()).distinct().sorted().toList();
    }

    @Override
    public List<ContractSummary> called() {
        return callers.keySet().stream().map(this::summary).distinct()
                .sorted(Comparator.comparing(ContractSummary::name)).toList();
    }

    private ContractSummary summary(Class<?> type) {
        return summaries.computeIfAbsent(type, key -> summarize(Contract.of(key)));
    }

    /** Services with different client versions compare the hash, so its input must not change. */
    static ContractSummary summarize(Contract contract) {
        Stream<String> operations = contract.operations().entrySet().stream()
                .map(operation -> operation.getKey().wireName() + signature(contract, operation.getKey())).sorted();
        return new ContractSummary(contract.name(),
                Digests.hex(operations.collect(Collectors.joining("\n")), HASH_CHARS),
                isDeprecated(contract.type()) || isDeprecated(contract.forward()));
    }

    private static String signature(Contract contract, Operation operation) {
        Method method = contract.method(operation);
        if (contract.takesListOfPayloads(operation)) {
            // Callers cannot tell it from a method that takes one payload.
            Method tryIt = contract.forward();
            return List.of(PayloadStructure.of(operation == Operation.CONFIRM && contract.returnsHold()
                    ? tryIt.getGenericReturnType()
                    : tryIt.getGenericParameterTypes()[0])) + PayloadStructure.of(void.class);
        }
        // Several parameters are matched by name, so their order is irrelevant.
        return Stream.of(method.getParameters())
                .map(parameter -> (method.getParameterCount() > 1 ? parameter.getName() + ":" : "")
                        + PayloadStructure.of(parameter.getParameterizedType()))
                .sorted().toList() + PayloadStructure.of(method.getGenericReturnType());
    }

    private static boolean isDeprecated(AnnotatedElement element) {
        return Stream.of(element.getAnnotations()).anyMatch(annotation -> annotation instanceof Deprecated
                || annotation.annotationType().getName().equals("kotlin.Deprecated"));
    }

    @Override
    public Optional<StepPage> describe(BranchRequest action, StepPage.Query query) throws Exception {
        Offer offer = offers.get(BranchAddress.parse(action.address()).name());
        if (offer == null) {
            throw new IllegalStateException("this service does not implement " + action.address());
        }
        return offer.access().describe(action, query);
    }
}
