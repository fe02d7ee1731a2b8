package io.holdfast.delivery.branch;

import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Attributes;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.delivery.stream.SessionHost;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides who may open a participant stream and which calls it receives, for one version of the settings. Immutable. */
public final class StreamPolicy implements SessionHost.Policy {

    /** For a server without settings, whose transactions do not record who began them. */
    static final StreamPolicy UNCONFIGURED = new StreamPolicy(Settings.EMPTY, false);

    /** @param tenant empty for a token without a tenant */
    private record Reservation(String branch, String tenant) {}

    private final boolean knowsSenders;
    private final Set<String> tenants;
    private final Map<Reservation, String> owners = new HashMap<>();
    private final Map<String, DedicatedBranches> dedicatedByTenant = new HashMap<>();

    StreamPolicy(Settings settings) {
        this(settings, true);
    }

    private StreamPolicy(Settings settings, boolean knowsSenders) {
        this.knowsSenders = knowsSenders;
        this.tenants = settings.tenants();
        for (NamedToken token : settings.tokens().values()) {
            String tenant = Objects.requireNonNullElse(token.tenant(), "");
            token.branches().forEach(branch -> owners.put(new Reservation(branch, tenant), token.name()));
            if (!tenant.isEmpty()) {
                dedicatedByTenant.merge(tenant, new DedicatedBranches(token.branches()), DedicatedBranches::plus);
            }
        }
    }

    private static boolean mayOfferBranches(Role role) {
        return switch (role) {
            case SERVICE, OPERATOR, ADMIN -> true;
            case WORKER, VIEWER -> false;
        };
    }

    @Override
    public @Nullable String refusal(Principal principal, Set<BranchAddress> offered) {
        Role role = principal.role();
        if (offered.isEmpty()) {
            return (role == Role.WORKER || role == Role.ADMIN) && principal.tenant() == null
                    ? null
                    : "token " + principal.name() + " may not receive calls to URLs; allowed: the role worker or admin,"
                            + " without a tenant";
        }
        if (!mayOfferBranches(role)) {
            return "token " + principal.name() + " has the role " + role.wireName()
                    + " and may not offer branches; allowed: service, operator, admin";
        }
        for (BranchAddress address : offered) {
            String owner = owner(address.name(), Objects.requireNonNullElse(principal.tenant(), ""));
            if (owner != null && !owner.equals(principal.name())) {
                return "branch " + address.name() + " is reserved for token " + owner + ", so token " + principal.name()
                        + " may not offer it: use that token, or rename the branch"
                        + (principal.tenant() == null
                                ? ""
                                : ". A tenant with its own instances adds the branch to the branches of one token");
            }
            // Only a reservation keeps the tenant's calls from a shared service while this instance is absent.
            if (owner == null && principal.tenant() != null && !address.name().equals(BranchAddress.COMMIT_CHECK)) {
                return "token " + principal.name()
                        + " has a tenant, so it may offer only branches that it reserves: add "
                        + address.name() + " to its branches in the settings";
            }
        }
        return null;
    }

    /** Whether the receivers of a call can depend on its transaction. */
    boolean restrictsDelivery() {
        return knowsSenders;
    }

    /** Empty unless it is declared. */
    public String tenantOf(String gid) {
        return TenantNames.among(tenants, gid);
    }

    /** Whether the gid belongs to a declared tenant. */
    boolean hasTenant(String gid) {
        return !tenantOf(gid).isEmpty();
    }

    /** The branches that a transaction which begins now runs on its tenant's own instances. */
    DedicatedBranches dedicatedBranches(String gid) {
        return dedicatedByTenant.getOrDefault(TenantNames.of(gid), DedicatedBranches.NONE);
    }

    Audience audienceOfNewTransactions(String branch, String tenant) {
        return new Audience(branch, tenant, owners.containsKey(new Reservation(branch, tenant)), null);
    }

    /** The attributes that select the receivers. The check of a TCC goes to the token that prepared it, which may not have begun it. */
    public static Attributes deliveryAttributes(Transaction transaction) {
        Attributes attributes = transaction.terms().attributes();
        return transaction.isPrepared() && transaction.terms().kindTerms() instanceof KindTerms.PreparedTcc tcc
                ? attributes.withLabel(Principal.SERVICE_LABEL, tcc.callback().owner())
                : attributes;
    }

    Audience audience(String branch, String gid, Attributes attributes) {
        boolean isDedicated = DedicatedBranches.of(attributes).names().contains(branch);
        String tenant = isDedicated || hasTenant(gid) ? TenantNames.of(gid) : "";
        if (!knowsSenders || !branch.equals(BranchAddress.COMMIT_CHECK)) {
            return new Audience(branch, tenant, isDedicated, null);
        }
        String sender = attributes.label(Principal.SERVICE_LABEL);
        return new Audience(branch, tenant, false, sender.isEmpty() ? Principal.ROOT.name() : sender);
    }

    boolean mayReceive(Principal principal, Audience audience) {
        if (principal.tenant() != null && !audience.tenant().equals(principal.tenant())) {
            return false;
        }
        if (audience.sender() != null) {
            return audience.sender().equals(principal.name());
        }
        if (audience.isDedicated()) {
            return principal.name().equals(owners.get(new Reservation(audience.branch(), audience.tenant())));
        }
        String owner = owner(audience.branch(), "");
        return owner == null ? principal.tenant() == null : owner.equals(principal.name());
    }

    /** A tenant's own reservation takes precedence over the server-wide one. */
    private @Nullable String owner(String branch, String tenant) {
        if (owners.isEmpty()) {
            return null;
        }
        String owner = owners.get(new Reservation(branch, tenant));
        return owner != null ? owner : owners.get(new Reservation(branch, ""));
    }
}
