package io.holdfast.delivery.branch;

import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.delivery.stream.WorkerSession;
import io.holdfast.engine.dispatch.CallQueue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The connected instances of the services that implement branches, and which of them may receive a call. Thread-safe. */
public final class ConnectedServices {

    /** Bounds the streams of one node. */
    private static final int MAX_INSTANCES = 4_096;

    private final List<ServiceInstance> instances = new CopyOnWriteArrayList<>();
    private final AbsentServices absent = new AbsentServices(System::nanoTime);
    private volatile StreamPolicy policy = StreamPolicy.UNCONFIGURED;
    private volatile BiConsumer<String, String> reachable = (address, partition) -> {
    };

    public void configure(Settings settings) {
        policy = new StreamPolicy(settings);
    }

    public StreamPolicy policy() {
        return policy;
    }

    BranchOffers offers(String branch, String gid, Attributes attributes) {
        BranchOffers all = BranchOffers.of(branch, instances);
        StreamPolicy current = policy;
        return current.restrictsDelivery() ? all.eligible(current, current.audience(branch, gid, attributes)) : all;
    }

    /**
     * Separates calls that have their own receivers, so that one absent tenant or sender does not open the circuit breaker of all. Tenants
     * that use a shared service stay together: with a queue each, they could fill the dispatcher with calls to one slow service.
     */
    public String partition(Transaction transaction, String url) {
        return policy.restrictsDelivery()
                ? partition(transaction.gid(), StreamPolicy.deliveryAttributes(transaction), url)
                : "";
    }

    public String queueName(String gid, Attributes attributes, String url) {
        return CallQueue.name(url, partition(gid, attributes, url));
    }

    private String partition(String gid, Attributes attributes, String url) {
        StreamPolicy current = policy;
        BranchAddress address = current.restrictsDelivery() ? BranchAddress.tryParse(url) : null;
        if (address == null) {
            return "";
        }
        Audience audience = current.audience(address.name(), gid, attributes);
        if (audience.sender() != null) {
            return "token " + audience.sender();
        }
        return audience.isDedicated() ? partitionOf(audience.tenant()) : "";
    }

    private static String partitionOf(@Nullable String tenant) {
        return tenant == null ? "" : "tenant " + tenant;
    }

    /** A tenant's instance leaves the backoff of other tenants alone: early attempts would use up their retry limits. */
    private void announce(ServiceInstance instance, BranchAddress address) {
        reachable.accept(address.toString(),
                address.name().equals(BranchAddress.COMMIT_CHECK) ? "" : partitionOf(instance.principal().tenant()));
    }

    public void whenReachable(BiConsumer<String, String> listener) {
        reachable = listener;
    }

    /** The fence that all eligible instances of a branch share; empty if they have none or several, or if none accepts calls. */
    String onlyFence(String gid, String branchName, Attributes attributes) {
        if (policy.restrictsDelivery() && branchName.equals(BranchAddress.COMMIT_CHECK)) {
            // The first delivery binds the check.
            return "";
        }
        BranchOffers offers = offers(branchName, gid, attributes);
        List<String> fences = offers.fences();
        return fences.size() == 1 && offers.hasLiveInstance() ? fences.getFirst() : "";
    }

    public boolean join(WorkerSession session) {
        if (instances.size() >= MAX_INSTANCES) {
            return false;
        }
        absent.came();
        instances.add(new ServiceInstance(session));
        return true;
    }

    /** Reports the addresses of a service that has been welcomed, so that the engine retries their calls now. */
    public void arrived(WorkerSession session) {
        for (ServiceInstance instance : instances) {
            if (instance.uses(session)) {
                instance.addresses().forEach(address -> announce(instance, address));
            }
        }
    }

    public void leave(WorkerSession session) {
        for (ServiceInstance instance : instances) {
            if (instance.uses(session)) {
                List<BranchAddress> ambiguous = instance.addresses().stream().filter(this::isAmbiguous).toList();
                absent.left(instance.addresses());
                instances.remove(instance);
                ambiguous.forEach(address -> announce(instance, address));
                instance.disconnected();
            }
        }
    }

    private boolean isAmbiguous(BranchAddress address) {
        BranchOffers offers = BranchOffers.of(address.name(), instances);
        return address.fence().isEmpty()
                ? offers.isAmbiguous() || offers.hasCollision()
                : offers.with(address.fence()).hasCollision();
    }

    /** Counts instances by branch: for a tenant only those that may receive its calls, and all for null. */
    public Map<String, Integer> branches(@Nullable String tenant) {
        Map<String, Integer> counts = new TreeMap<>();
        for (ServiceInstance instance : instances) {
            visibleBranches(instance, tenant).forEach(name -> counts.merge(name, 1, Integer::sum));
        }
        return counts;
    }

    public List<InstanceView> instances(@Nullable String tenant) {
        return instances.stream().map(instance -> InstanceView.of(instance, visibleBranches(instance, tenant), tenant))
                // Every sender of messages offers the commit check, whichever tenants it serves.
                .filter(view -> tenant == null || tenant.equals(view.tenant())
                        || view.branches().stream()
                                .anyMatch(branch -> !branch.name().equals(BranchAddress.COMMIT_CHECK)))
                .sorted(Comparator.comparing(InstanceView::service)).toList();
    }

    private List<String> visibleBranches(ServiceInstance instance, @Nullable String tenant) {
        StreamPolicy current = policy;
        return instance.branchNames().stream().filter(name -> tenant == null
                || current.mayReceive(instance.principal(), current.audienceOfNewTransactions(name, tenant))).sorted()
                .toList();
    }

    public int slots(Transaction transaction, String url) {
        BranchAddress address = BranchAddress.tryParse(url);
        if (address == null) {
            return 0;
        }
        BranchOffers all = offers(address.name(), transaction.gid(), StreamPolicy.deliveryAttributes(transaction));
        return (address.fence().isEmpty() ? all : all.with(address.fence())).instances().stream()
                .mapToInt(ServiceInstance::slots).sum();
    }

    public Map<String, Integer> slotsByBranch() {
        Map<String, Integer> counts = new HashMap<>();
        instances.forEach(
                instance -> instance.branchNames().forEach(name -> counts.merge(name, instance.slots(), Integer::sum)));
        return counts;
    }

    boolean mayConnectSoon(BranchAddress address) {
        return absent.mayCome(address);
    }

    /** Lets Trys and actions take slots again, until a call of phase 2 finds none. */
    void clearPhaseTwoPriority() {
        instances.forEach(instance -> instance.phaseTwoWaits(false));
    }
}
