package io.holdfast.delivery.branch;

import io.holdfast.auth.Principal;
import io.holdfast.rpc.v1.InstanceReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connected instance of a service, as the API shows it. A null field was not reported, or is hidden from the caller's tenant. */
public record InstanceView(String service, String clientVersion, @Nullable String token,
        @Nullable String role,
        @Nullable String tenant, boolean live, int slots, @Nullable Integer callsInFlight, boolean reported,
        List<ImplementedBranch> branches, @Nullable List<CalledBranch> calledBranches) {

    /** @param calls the branches that its operations have called, except by messages */
    public record ImplementedBranch(String name, @Nullable String fenceId, @Nullable String fenceKind,
            @Nullable String contractHash, @Nullable Boolean deprecated, @Nullable String evictionPolicy,
            @Nullable List<String> calls) {}

    /** A contract as its caller declares it. */
    public record CalledBranch(String name, String contractHash, boolean deprecated) {}

    /**
     * @param names the branches to show
     * @param tenant that of the caller. The activity of a shared instance would reveal that of other tenants
     */
    static InstanceView of(ServiceInstance instance, List<String> names, @Nullable String tenant) {
        Principal principal = instance.principal();
        boolean showsAll = tenant == null || tenant.equals(principal.tenant());
        InstanceReport report = instance.diagnostics().report();
        List<ImplementedBranch> branches = names.stream()
                .flatMap(name -> instance.fences(name).stream().map(fence -> branch(instance, name, fence, showsAll)))
                .toList();
        return new InstanceView(instance.service(), instance.clientVersion(),
                showsAll ? principal.name() : null,
                showsAll ? principal.role().wireName() : null, principal.tenant(), instance.isLive(), instance.slots(),
                showsAll ? instance.callsInFlight() : null, report != null, branches,
                showsAll && report != null ? called(report) : null);
    }

    private static List<CalledBranch> called(InstanceReport report) {
        return report.getCalledList().stream()
                .map(contract -> new CalledBranch(contract.getName(), contract.getHash(), contract.getDeprecated()))
                .toList();
    }

    private static ImplementedBranch branch(ServiceInstance instance, String name, String fence, boolean showsCalls) {
        return instance.diagnostics().report(name)
                .map(report -> new ImplementedBranch(name, nullIfEmpty(fence), nullIfEmpty(report.getFenceKind()),
                        nullIfEmpty(report.getContract().getHash()), report.getContract().getDeprecated(),
                        nullIfEmpty(report.getEvictionPolicy()),
                        showsCalls ? List.copyOf(report.getCallsList()) : null))
                .orElseGet(() -> new ImplementedBranch(name, nullIfEmpty(fence), null, null, null, null, null));
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
