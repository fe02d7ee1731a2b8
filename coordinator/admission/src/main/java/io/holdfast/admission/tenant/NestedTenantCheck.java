package io.holdfast.admission.tenant;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.ParentGid;
import io.holdfast.runtime.call.TraceContext;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Rejects a transaction without a tenant inside one that has a tenant. Its participants would use their default database, and two tenants
 * that chose the same gid would share one transaction.
 */
public final class NestedTenantCheck implements AdmissionStep {

    private final LiveSettings settings;

    public NestedTenantCheck(LiveSettings settings) {
        this.settings = settings;
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        Set<String> tenants = settings.current().tenants();
        if (tenants.isEmpty() || !(command instanceof Command.Begin begin)) {
            return chain.proceed(command);
        }
        String parent = begin.attributes().label(Beginning.PARENT_LABEL);
        String tenant = TenantNames.of(parent);
        if (!tenants.contains(tenant) || tenants.contains(TenantNames.of(begin.gid()))) {
            String caller = enclosingTenant(begin.attributes());
            return caller.isEmpty() || tenants.contains(TenantNames.of(begin.gid()))
                    ? chain.proceed(begin)
                    : unlessSharedByTenants(begin, caller, chain);
        }
        // The parent may have begun it before the tenant was declared.
        return chain.lookups().find(begin.gid())
                .thenCompose(known -> known != null
                        && known.transaction().terms().attributes().label(Beginning.PARENT_LABEL).equals(parent)
                                ? chain.proceed(begin)
                                : CompletableFuture.completedFuture(Reply.refused(ErrorCode.INVALID,
                                        "gid " + begin.gid() + " has no tenant, but is nested in " + parent
                                                + "; allowed: a gid with a declared tenant, such as "
                                                + TenantNames.prefix(tenant) + begin.gid(),
                                        null)));
    }

    /** Baggage also reaches unrelated services, and a prefix need not be a tenant. For these parents, only an actual collision is rejected. */
    private static CompletableFuture<Reply> unlessSharedByTenants(Command.Begin begin, String second, Chain chain) {
        return chain.proceed(begin).thenApply(reply -> {
            String first = reply instanceof Reply.Done done
                    ? enclosingTenant(done.transaction().terms().attributes())
                    : "";

            return first.isEmpty() || first.equals(second)
                    ? reply
                    : Reply.refused(ErrorCode.INVALID, "gid " + begin.gid()
                            + " is already nested in a transaction of another tenant than " + second
                            + "; allowed: a gid per tenant, such as " + TenantNames.prefix(second) + begin.gid(), null);
        });
    }

    /** The prefix of the parent or, if it has none, of the outermost transaction. */
    private static String enclosingTenant(Attributes attributes) {
        String baggage = TraceContext.of(attributes).baggage();
        String ofParent = TenantNames.of(ParentGid.of(attributes));
        return ofParent.isEmpty() ? TenantNames.of(Baggage.correlationId(baggage, "")) : ofParent;
    }
}
