package io.holdfast.delivery.branch;

import io.holdfast.api.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The connected instances that offer one branch name, including those that are leaving. Immutable. */
record BranchOffers(String name, List<ServiceInstance> instances) {

    static BranchOffers of(String name, List<ServiceInstance> connected) {
        return select(name, connected, one -> !one.fences(name).isEmpty());
    }

    /** Runs several times for each call, so it builds no stream. */
    private static BranchOffers select(String name, List<ServiceInstance> all, Predicate<ServiceInstance> condition) {
        List<ServiceInstance> selected = new ArrayList<>();
        for (ServiceInstance instance : all) {
            if (condition.test(instance)) {
                selected.add(instance);
            }
        }
        return new BranchOffers(name, selected);
    }

    /** Only the instances that may receive calls for the audience. */
    BranchOffers eligible(StreamPolicy policy, Audience audience) {
        return select(name, instances, one -> policy.mayReceive(one.principal(), audience));
    }

    /** Only the instances with this fence; the empty fence selects those that have none. */
    BranchOffers with(String fence) {
        return select(name, instances, one -> one.fences(name).contains(fence));
    }

    /** The distinct fences. The empty one comes last. */
    List<String> fences() {
        List<String> fences = new ArrayList<>(1);
        for (ServiceInstance instance : instances) {
            for (String fence : instance.fences(name)) {
                if (!fences.contains(fence)) {
                    fences.add(fence);
                }
            }
        }
        fences.sort(Comparator.reverseOrder());
        return fences;
    }

    /** Whether services with different names and different databases offer the branch, so that its name does not identify one. */
    boolean isAmbiguous() {
        return fences().size() > 1 && instances.stream().map(ServiceInstance::service).distinct().count() > 1;
    }

    /** Whether services with different names run different code for the branch. A fence that they share does not tell them apart. */
    boolean hasCollision() {
        // With one service, as is usual, no pairs are compared.
        return any(one -> !one.service().equals(instances.getFirst().service()))
                && any(one -> any(other -> one.differsFrom(other, name)));
    }

    boolean hasLiveInstance() {
        return any(ServiceInstance::isLive);
    }

    private boolean any(Predicate<ServiceInstance> condition) {
        for (ServiceInstance instance : instances) {
            if (condition.test(instance)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The instance with the most free slots for an operation, other than {@code except}; null if none has any. The choice among equals is
     * random, so that the retries of a call that one instance cannot do reach another one.
     */
    @Nullable
    ServiceInstance freest(Operation operation, @Nullable ServiceInstance except) {
        ServiceInstance freest = null;
        int most = 0;
        int first = instances.size() < 2 ? 0 : ThreadLocalRandom.current().nextInt(instances.size());
        for (int i = 0; i < instances.size(); i++) {
            ServiceInstance instance = instances.get((first + i) % instances.size());
            int free = instance == except ? 0 : instance.free(name, operation);
            if (free > most) {
                most = free;
                freest = instance;
            }
        }
        return freest;
    }

    /** Services and fences, for error messages. */
    String describe() {
        return instances.stream().map(one -> one.service() + " (fence " + String.join(", ", one.fences(name)) + ")")
                .distinct().sorted().collect(Collectors.joining(", "));
    }
}
