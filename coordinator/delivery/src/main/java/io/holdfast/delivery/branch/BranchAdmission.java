package io.holdfast.delivery.branch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.Beginning;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the Java branches of a command for delivery. A caller that names a branch's fence runs the branch itself, so it must also be eligible
 * for the later calls. Other branches get their fence from {@link EarlyBinding}. Thread-safe.
 */
public final class BranchAdmission {

    private final Chain chain;
    private final ConnectedServices services;
    private final Principal caller;

    public BranchAdmission(Chain chain, ConnectedServices services) {
        this.chain = chain;
        this.services = services;
        this.caller = chain.caller();
    }

    public CompletableFuture<Reply> admit(Command command) {
        StreamPolicy policy = services.policy();
        return switch (command) {
            case Command.Begin begin ->
                policy.restrictsDelivery()
                        ? dedicatedBranches(policy, begin)
                                .thenCompose(dedicated -> begin(begin.with(dedicated.recordIn(begin.attributes()))))
                        : begin(begin);
            case Command.Register register when hasJavaBranch(register.branches()) ->
                withAttributes(register.gid(), attributes -> register(register, attributes));
            case Command.Bind bind -> withAttributes(bind.gid(), attributes -> {
                Reply refusal = refusal(bind.gid(), attributes, bind.address(), null);
                return refusal == null ? chain.proceed(bind) : completedFuture(refusal);
            });
            default -> chain.proceed(command);
        };
    }

    /** A nested transaction stays with the services of its parent, which cannot finish without it. */
    private CompletableFuture<DedicatedBranches> dedicatedBranches(StreamPolicy policy, Command.Begin begin) {
        String parent = begin.attributes().label(Beginning.PARENT_LABEL);
        DedicatedBranches current = policy.dedicatedBranches(begin.gid());
        return policy.hasTenant(parent) && TenantNames.owns(TenantNames.of(parent), begin.gid())
                ? attributesOf(parent).thenApply(found -> found.map(DedicatedBranches::of).orElse(current))
                : completedFuture(current);
    }

    private CompletableFuture<Reply> begin(Command.Begin begin) {
        if (begin.imported() != null || !hasJavaBranch(begin.branches())) {
            return chain.proceed(begin);
        }
        Reply refusal = refusal(begin.gid(), begin.attributes(), begin.branches());
        if (refusal != null) {
            // A refusal would tell a retry that its transaction never began.
            return chain.lookups().find(begin.gid())
                    .thenCompose(known -> known == null ? completedFuture(refusal) : chain.proceed(begin));
        }
        return chain.proceed(canBind() ? binding(begin.gid(), begin.attributes()).apply(begin) : begin);
    }

    private CompletableFuture<Reply> register(Command.Register register, Attributes attributes) {
        Reply refusal = refusal(register.gid(), attributes, register.branches());
        if (refusal != null) {
            return completedFuture(refusal);
        }
        Command.Register bound = canBind() ? binding(register.gid(), attributes).apply(register) : register;
        return chain.proceed(bound).thenCompose(reply -> {
            // The first copy of a repeated request may have been bound differently.
            boolean mayBeRepeated = reply instanceof Reply.Refused refused
                    && refused.code() == ErrorCode.BRANCH_CONFLICT && !bound.equals(register);
            return mayBeRepeated ? chain.proceed(register) : completedFuture(reply);
        });
    }

    /** Only a tenant's transaction has attributes that affect its receivers, so no other is read. */
    private CompletableFuture<Reply> withAttributes(String gid, Function<Attributes, CompletableFuture<Reply>> then) {
        if (!services.policy().hasTenant(gid)) {
            return then.apply(Attributes.NONE);
        }
        return attributesOf(gid)
                .thenCompose(found -> found.map(then).orElseGet(() -> completedFuture(Reply.notFound(gid))));
    }

    private CompletableFuture<Optional<Attributes>> attributesOf(String gid) {
        return chain.lookups().peek(gid).thenCompose(inMemory -> inMemory != null
                ? completedFuture(Optional.of(inMemory.terms().attributes()))
                : chain.lookups().find(gid).thenApply(
                        view -> Optional.ofNullable(view).map(found -> found.transaction().terms().attributes())));
    }

    private @Nullable Reply refusal(String gid, Attributes attributes, List<BranchSpec> branches) {
        StreamPolicy policy = services.policy();
        for (BranchSpec branch : branches) {
            String switched = TenantNames.ofBranchId(branch.branchId());
            if (switched != null && !TenantNames.owns(switched, gid) && policy.hasTenant(gid)
                    && policy.hasTenant(TenantNames.prefix(switched))) {
                return switchRefusal(branch.branchId(), gid, switched, "declared tenants are isolated from each other");
            }
            Reply forward = refusal(gid, attributes, branch.forwardUrl(), switched);
            Reply refusal = forward != null ? forward : refusal(gid, attributes, branch.backwardUrl(), switched);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** @param switched the tenant that the branch runs as; null for that of the gid */
    private @Nullable Reply refusal(String gid, Attributes attributes, String url, @Nullable String switched) {
        StreamPolicy policy = services.policy();
        BranchAddress address = policy.restrictsDelivery() ? BranchAddress.tryParse(url) : null;
        if (address == null || address.name().equals(BranchAddress.COMMIT_CHECK)) {
            return null;
        }
        boolean selectsDatabase = !address.fence().isEmpty()
                || caller.tenant() != null && BranchAddress.hasOriginOrRoute(url);
        Audience audience = policy.audience(address.name(), gid, attributes);
        if (switched != null && !TenantNames.owns(switched, gid) && (audience.isDedicated()
                || policy.audienceOfNewTransactions(address.name(), switched).isDedicated())) {
            return switchRefusal(address.name(), gid, switched, "one of the two tenants has its own instances of it");
        }
        return !selectsDatabase || policy.mayReceive(caller, audience)
                ? null
                : Reply.refused(ErrorCode.FORBIDDEN,
                        "token " + caller.name() + " may not run the branch " + address.name() + audience.describe()
                                + ", because its later calls would go to another service; allowed: the token that lists it under branches in the settings or,"
                                + " if none does, a token without a tenant",
                        null);
    }

    private static Reply switchRefusal(String branch, String gid, String tenant, String reason) {
        return Reply.refused(ErrorCode.INVALID,
                "branch " + branch + " of " + gid + " cannot switch to tenant " + tenant + ", because " + reason
                        + "; allowed: a separate transaction whose gid starts with \"" + TenantNames.prefix(tenant)
                        + "\". Inside a branch, set that gid explicitly",
                null);
    }

    private EarlyBinding binding(String gid, Attributes attributes) {
        return new EarlyBinding(branch -> services.onlyFence(gid, branch, attributes));
    }

    /** Older rules reject the repetition of a registration whose address was completed. */
    private boolean canBind() {
        return chain.lookups().activeVersion() >= Command.Bind.SINCE_VERSION;
    }

    private static boolean hasJavaBranch(List<BranchSpec> branches) {
        for (BranchSpec branch : branches) {
            if (BranchAddress.hasScheme(branch.forwardUrl()) || BranchAddress.hasScheme(branch.backwardUrl())) {
                return true;
            }
        }
        return false;
    }
}
