package io.holdfast.admission.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.Holdings;
import io.holdfast.admission.tenant.Holdings.Amount;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Text;
import io.holdfast.engine.FairShare;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives each tenant its {@link FairShare} of {@code limits.maxUnfinished} and {@code limits.maxLiveBytes}. Thread-safe. */
public final class StateShares implements AdmissionStep {

    /** Work that the server has accepted may grow beyond the share, to three quarters of what the other tenants leave. */
    private static final int ACCEPTED_WORK_FACTOR = 3;

    private final LiveSettings settings;
    private final Holdings holdings;
    private final PendingBegins pending = new PendingBegins();
    /** What the engine has not applied yet, by tenant. Without it, a burst of commands would pass the check together. */
    private final Map<String, Amount> submitted = new ConcurrentHashMap<>();

    public StateShares(LiveSettings settings, Holdings holdings) {
        this.settings = settings;
        this.holdings = holdings;
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        Set<String> tenants = settings.current().tenants();
        if (tenants.isEmpty()) {
            return chain.proceed(command);
        }
        return switch (command) {
            case Command.Begin begin -> begin(chain, TenantNames.among(tenants, begin.gid()), begin);
            case Command.OfKind change -> grow(chain, TenantNames.among(tenants, change.gid()), change);
            default -> chain.proceed(command);
        };
    }

    /** Whether the tenant of a gid contributes so little to an overload that others should be refused first. */
    public boolean isLight(String gid) {
        return holdings.isLight(TenantNames.among(settings.current().tenants(), gid));
    }

    private CompletableFuture<Reply> begin(Chain chain, String tenant, Command.Begin begin) {
        if (tenant.equals(FairShare.NO_TENANT)) {
            return chain.proceed(begin);
        }
        Amount wanted = new Amount(1, bytesOf(payloads(begin.branches())));
        if (hasRoom(tenant, wanted, LoadShedding.continuesAcceptedWork(begin) ? ACCEPTED_WORK_FACTOR : 1)) {
            return pending.track(begin, tracked -> submitCounted(chain, tenant, tracked, wanted));
        }
        return new KnownBegins(chain.engine(), pending).isKnown(begin)
                .thenCompose(isKnown -> isKnown ? chain.proceed(begin) : refusal(tenant));
    }

    private CompletableFuture<Reply> grow(Chain chain, String tenant, Command.OfKind change) {
        Amount wanted = tenant.equals(FairShare.NO_TENANT) ? Amount.NONE : growthOf(change);
        if (wanted.equals(Amount.NONE)) {
            return chain.proceed(change);
        }
        if (hasRoom(tenant, wanted, ACCEPTED_WORK_FACTOR)) {
            return submitCounted(chain, tenant, change, wanted);
        }
        // A decided transaction no longer grows, and a retry must learn its outcome.
        return chain.engine().find(change.gid())
                .thenCompose(view -> view != null && view.transaction().state().isUndecided()
                        ? refusal(tenant)
                        : chain.proceed(change));
    }

    /** Small results are free, so that a transaction can always end. */
    private static Amount growthOf(Command.OfKind change) {
        long resultBytes = bytesOf(switch (change) {
            case Command.Register register -> register.tried().stream().map(Command.Tried::result);
            case Command.Decide decide -> decide.tryResults().stream().map(Command.TryResult::payload);
            case Command.Prepare prepare -> prepare.tryResults().stream().map(Command.TryResult::payload);
            case Command.SendSignal send -> Stream.of(send.payload());
            case Command.RecordStep step -> Stream.of(step.result());
            default -> Stream.<Payload>empty();
        });
        if (change instanceof Command.Register register && !register.branches().isEmpty()) {
            return new Amount(0, 1 + resultBytes + bytesOf(payloads(register.branches())));
        }
        return resultBytes > Text.MAX_CHARS ? new Amount(0, resultBytes) : Amount.NONE;
    }

    private static Stream<Payload> payloads(List<BranchSpec> branches) {
        return branches.stream().map(BranchSpec::payload);
    }

    private static long bytesOf(Stream<? extends @Nullable Payload> payloads) {
        return payloads.mapToLong(payload -> Objects.requireNonNullElse(payload, Payload.EMPTY).sizeBytes()).sum();
    }

    private boolean hasRoom(String tenant, Amount wanted, int factor) {
        Amount unapplied = submitted.getOrDefault(tenant, Amount.NONE);
        Amount held = holdings.of(tenant).plus(unapplied);
        Amount free = holdings.free().plus(unapplied.negated());
        return (wanted.transactions() == 0
                || FairShare.allows(tenant, held.transactions() / factor, free.transactions()))
                && FairShare.allows(tenant, held.bytes() / factor, free.bytes());
    }

    private CompletableFuture<Reply> submitCounted(Chain chain, String tenant, Command command, Amount wanted) {
        submitted.merge(tenant, wanted, Amount::plus);
        // The caller gets a copy: completing this stage from outside would skip the release.
        return completedFuture(command).thenCompose(chain::proceed)
                .whenComplete((reply, failure) -> submitted.merge(tenant, wanted.negated(), Amount::plus)).copy();
    }

    private CompletableFuture<Reply> refusal(String tenant) {
        Amount held = holdings.of(tenant);
        return completedFuture(Reply.refused(ErrorCode.OVERLOADED,
                "tenant " + tenant + " has used its share of limits.maxUnfinished or limits.maxLiveBytes, with "
                        + held.transactions() + " unfinished transactions of " + held.bytes() + " bytes: retry later",
                null));
    }
}
