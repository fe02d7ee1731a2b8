package io.holdfast.admission.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.SwitchedTenants;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.FairShare;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.ParentGid;
import io.holdfast.runtime.call.TraceContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Applies flow rules to a command that begins a transaction, or whose branches switch to a tenant. Retries and nested begins are exempt, which
 * is looked up only before a refusal.
 */
final class RuleCheck {

    private final Chain chain;
    private final FlowControl control;
    private final PendingBegins pending;
    private final KnownBegins known;
    private final List<String> resources;
    private final AfterCommitWork afterCommit;

    RuleCheck(Chain chain, FlowControl control, PendingBegins pending, List<String> resources) {
        this.chain = chain;
        this.control = control;
        this.pending = pending;
        this.known = new KnownBegins(chain.lookups(), pending);
        this.resources = resources;
        this.afterCommit = new AfterCommitWork(chain.lookups());
    }

    CompletableFuture<Reply> admit(Command command) {
        if (command instanceof Command.Register register) {
            return limit(register);
        }
        // An import continues accepted work or blocks a gid.
        if (!(command instanceof Command.Begin begin) || begin.imported() != null) {
            return chain.proceed(command);
        }
        if (begin.kindTerms() instanceof KindTerms.Message) {
            // Both prepare and submit are begins.
            return chain.lookups().peek(begin.gid())
                    .thenCompose(prepared -> prepared == null ? limit(begin) : chain.proceed(begin));
        }
        return limit(begin);
    }

    /** The first branch that switches to a tenant is a begin for that tenant. It never waits, because earlier branches hold reservations. */
    private CompletableFuture<Reply> limit(Command.Register register) {
        Set<String> switched = SwitchedTenants.of(register.gid(), register.branches(), control.table().tenants());
        if (switched.isEmpty()) {
            return chain.proceed(register);
        }
        return chain.lookups().peek(register.gid()).thenCompose(open -> {
            if (open == null || !open.state().isUndecided()) {
                return chain.proceed(register);
            }
            Set<String> added = without(switched, tenantsOf(open));
            return tenantsOfParents(open.terms().attributes()).thenCompose(
                    exempt -> register(register, open,
                            control.table().ofTenants(resources, without(added, exempt))));
        });
    }

    private CompletableFuture<Reply> register(Command.Register register, Transaction open, List<Limit> limits) {
        return unlessRequired(control.admit(limits, FairShare.NO_TENANT, false), limits,
                () -> afterCommit.includes(open))
                .thenCompose(verdict -> switch (verdict) {
                    case Verdict.Admitted admitted -> completedFuture(register).thenCompose(chain::proceed)
                            .whenComplete((done, failure) -> admitted.release()).copy();
                    case Verdict.Refused refused -> refuse(refused);
                });
    }

    private CompletableFuture<Reply> limit(Command.Begin begin) {
        if (verdict(begin, limits(begin, Set.of())) instanceof Verdict.Admitted admitted) {
            return start(begin, admitted);
        }
        return tenantsOfParents(begin.attributes())
                .thenCompose(exempt -> either(completedFuture(limits(begin, exempt).isEmpty()),
                        () -> known.isKnown(begin))
                        .thenCompose(isExempt -> admitOrRefuse(begin, isExempt ? List.of() : limits(begin, exempt))));
    }

    /** @param exempt the tenants for which an enclosing transaction has been admitted */
    private List<Limit> limits(Command.Begin begin, Set<String> exempt) {
        RuleTable table = control.table();
        List<Limit> ofGid = !exempt.isEmpty() && exempt.contains(table.tenantOf(begin.gid()))
                ? List.of()
                : table.matching(resources, begin.gid());
        Set<String> switched = SwitchedTenants.of(begin.gid(), begin.branches(), table.tenants());
        if (switched.isEmpty()) {
            return ofGid;
        }
        List<Limit> all = new ArrayList<>(ofGid);
        all.addAll(table.ofTenants(resources, without(switched, exempt)));
        return all;
    }

    private Verdict verdict(Command.Begin begin, List<Limit> limits) {
        if (AfterCommitWork.isMarked(begin.attributes())) {
            // In a queue, it could time out.
            return control.force(limits);
        }
        // The sender of a message or marked Saga holds database locks, and a parent has a deadline, so neither may wait.
        String parent = ParentGid.of(begin.attributes());
        return control.admit(limits, control.table().tenantOf(begin.gid()),
                begin.kindTerms().kind() != TransactionKind.MESSAGE && !begin.attributes().marksSaga()
                        && (parent.isEmpty() || parent.equals(begin.gid())));
    }

    /** Checks again after the lookup, because a {@code THREAD} rule briefly counts a begin twice while the engine applies it. */
    private CompletableFuture<Reply> admitOrRefuse(Command.Begin begin, List<Limit> limits) {
        return unlessRequired(verdict(begin, limits), limits, () -> afterCommit.includes(begin.attributes()))
                .thenCompose(verdict -> switch (verdict) {
                    case Verdict.Admitted admitted -> start(begin, admitted);
                    case Verdict.Refused refused -> refuse(refused);
                });
    }

    /** Overrides a refusal that would lose work whose caller is told of success. */
    private CompletableFuture<Verdict> unlessRequired(Verdict verdict, List<Limit> limits,
            Supplier<CompletableFuture<Boolean>> isRequired) {
        return verdict instanceof Verdict.Admitted
                ? completedFuture(verdict)
                : isRequired.get().thenApply(required -> required ? control.force(limits) : verdict);
    }

    private CompletableFuture<Reply> start(Command.Begin begin, Verdict.Admitted admitted) {
        CompletableFuture<Command.Begin> due = new CompletableFuture<>();
        CompletableFuture<Reply> reply = due
                .thenCompose(admitted.delayNanos() == 0 ? chain::proceed : this::leaveQueue);
        pending.add(begin, reply);
        // The caller gets a copy: completing this stage from outside would skip the release.
        CompletableFuture<Reply> result = reply.whenComplete((done, failure) -> {
            admitted.release();
            pending.remove(begin, reply);
        }).copy();
        control.whenDue(admitted, () -> due.complete(begin));
        return result;
    }

    /** An operator who sets a count of 0 expects that nothing begins afterwards. */
    private CompletableFuture<Reply> leaveQueue(Command.Begin begin) {
        for (Limit limit : limits(begin, Set.of())) {
            if (limit.rule().count() == 0) {
                return known.isStored(begin)
                        .thenCompose(isExempt -> isExempt
                                ? chain.proceed(begin)
                                : refuse(new Verdict.Refused(limit, Limiter.UNKNOWN_DELAY_NANOS, false)));
            }
        }
        return chain.proceed(begin);
    }

    private static CompletableFuture<Reply> refuse(Verdict.Refused refused) {
        refused.limit().meters().refused().increment();
        return CompletableFuture.failedFuture(refused.problem());
    }

    private CompletableFuture<Set<String>> tenantsOfParents(Attributes child) {
        return tenantsIfUnfinished(child.label(Beginning.PARENT_LABEL)).thenCombine(
                tenantsIfUnfinished(Baggage.parentId(TraceContext.of(child).baggage())), (named, fromBaggage) -> {
                    Set<String> both = new HashSet<>(named);
                    both.addAll(fromBaggage);
                    return both;
                });
    }

    private CompletableFuture<Set<String>> tenantsIfUnfinished(String gid) {
        return gid.isEmpty()
                ? completedFuture(Set.of())
                : chain.lookups().peek(gid)
                        .thenApply(found -> found == null || found.state().isFinished() ? Set.of() : tenantsOf(found));
    }

    /** Includes the empty name if the gid has no tenant. */
    private Set<String> tenantsOf(Transaction transaction) {
        RuleTable table = control.table();
        Set<String> tenants = new HashSet<>(SwitchedTenants.of(transaction, table.tenants()));
        tenants.add(table.tenantOf(transaction.gid()));
        return tenants;
    }

    private static Set<String> without(Set<String> tenants, Set<String> excluded) {
        Set<String> rest = new HashSet<>(tenants);
        rest.removeAll(excluded);
        return rest;
    }

    private static CompletableFuture<Boolean> either(CompletableFuture<Boolean> first,
            Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? first : second.get());
    }
}
