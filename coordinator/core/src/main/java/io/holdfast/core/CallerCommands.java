package io.holdfast.core;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Commands of callers: begin, register, decide, heartbeat. */
final class CallerCommands {

    private static final int FEW = 8;
    /** The version of the rules that knows Confirms with an order. */
    private static final int ORDERED_CONFIRMS = 2;

    private final TransactionTable ledger;
    private final SharedTexts texts = new SharedTexts();
    /** The policy of the last begin. Most transactions have the same policy and share this object. */
    private CallPolicy lastPolicy = CallPolicy.NATIVE;
    private int activeVersion = 1;

    CallerCommands(TransactionTable ledger) {
        this.ledger = ledger;
    }

    /** Commands are carried out by the rules of {@code version} from now on. */
    void activate(int version) {
        activeVersion = version;
    }

    Reply begin(Command.Begin begin) {
        Live known = ledger.live(begin.gid());
        if (known != null) {
            if (known.now.isPrepared() && known.now.kind() == TransactionKind.WORKFLOW
                    && begin.kindTerms() instanceof KindTerms.Workflow) {
                WorkflowSteps.resume(ledger, known);
            } else if (begin.kindTerms().equals(KindTerms.TCC) && Reruns.areTracked(known.now, activeVersion)) {
                Reruns.begin(ledger, known);
            }
            return begunBefore(known.now, begin);
        }
        Live ofKey = ledger.liveOfKey(begin.attributes().businessKey());
        if (ofKey != null) {
            return begunBefore(ofKey.now, begin);
        }
        if (begin.lookedAt() < ledger.evictedThrough()) {
            return new Reply.LookAgain();
        }
        String problem = branchProblem(begin.branches(), 0);
        if (!problem.isEmpty()) {
            return Reply.refused(ErrorCode.TOO_LARGE, problem, null);
        }
        if (begin.mode() == Mode.TCC && begin.order().concurrent() && activeVersion < ORDERED_CONFIRMS) {
            return Reply.refused(ErrorCode.INVALID,
                    "messages and workflows require this version on every node of the cluster: upgrade the others",
                    null);
        }
        if (begin.neededVersion() > activeVersion) {
            return Reply.refused(ErrorCode.UNSUPPORTED, begin.imported() == null
                    ? "the active rules do not support this kind of transaction"
                    : "the active rules do not support imports", null);
        }
        problem = shapeProblem(begin);
        if (!problem.isEmpty()) {
            return Reply.refused(ErrorCode.INVALID, problem, null);
        }
        boolean usesReserve = begin.kindTerms().usesReserve();
        if (!usesReserve && ledger.unfinished() >= ledger.limits().maxUnfinished()) {
            return Reply.refused(ErrorCode.OVERLOADED,
                    "there are " + ledger.unfinished() + " unfinished transactions, and the limit is "
                            + ledger.limits().maxUnfinished() + ": retry later",
                    null);
        }
        if (usesReserve ? ledger.isFullForIncidents() : ledger.liveBytes() >= ledger.limits().maxLiveBytes()) {
            return Reply.refused(ErrorCode.OVERLOADED,
                    "unfinished transactions take " + ledger.liveBytes() + " bytes, and the limit is "
                            + ledger.limits().maxLiveBytes() + ": retry later",
                    null);
        }
        Draft draft = new Draft(new TransactionSpec(begin.gid(), begin.mode(), ledger.sequence(), ledger.wallMillis(),
                begin.deadlineMillis(), TransactionSpec.deadlineAt(begin.deadlineMillis(), ledger.nowMillis()),
                shared(begin.policy()), begin.order(),
                begin.attributes(), begin.kindTerms()), ledger.nowMillis(), ledger.wallMillis());
        addBranches(draft, begin.branches(), false);
        if (begin.imported() != null) {
            begin.imported().applyTo(draft, ledger.nowMillis(), ledger.wallMillis());
        }
        if (begin.kindTerms() instanceof KindTerms.Managed managed && managed.incident() != null) {
            draft.replaceBranch(0, draft.branch(0).withResource(managed.incident()));
            cancel(draft, "it records an incident");
        }
        Protocol.of(begin.mode()).advance(draft);
        return new Reply.Done(ledger.create(draft).now, true);
    }

    private CallPolicy shared(CallPolicy policy) {
        if (!policy.equals(lastPolicy)) {
            lastPolicy = policy;
        }
        return lastPolicy;
    }

    /** The reply to a begin whose gid or business key already exists. */
    static Reply begunBefore(Transaction known, Command.Begin begin) {
        if (known.mode() != begin.mode()) {
            return Reply.refused(ErrorCode.MODE_CONFLICT,
                    "gid " + known.gid() + " is a transaction of mode " + known.mode(), known);
        }
        // The kind of a Saga is only descriptive, and earlier clients do not declare it.
        if (known.mode() == Mode.TCC && known.kind() != begin.kindTerms().kind()
                || known.hasResources() != begin.kindTerms() instanceof KindTerms.OfResources) {
            return KindCheck.conflict(known);
        }
        String key = begin.attributes().businessKey();
        return key.isEmpty() || key.equals(known.terms().attributes().businessKey())
                ? new Reply.Done(known, false)
                : Reply.refused(ErrorCode.BUSINESS_KEY_CONFLICT, "gid " + known.gid()
                        + " is a transaction with another businessKey", known);
    }

    /** Counts for undecided TCC transactions only: the coordinator itself drives all others. */
    Reply heartbeat(Command.Heartbeat beat) {
        int noted = 0;
        List<String> ignored = new ArrayList<>();
        for (String gid : beat.gids()) {
            Live live = ledger.live(gid);
            if (live == null || live.now.state() != State.TRYING
                    || live.now.isPrepared() && activeVersion >= KindTerms.SINCE_VERSION) {
                ignored.add(gid);
            } else {
                Draft draft = ledger.draft(live);
                draft.heartbeat();
                ledger.commit(live, draft);
                noted++;
            }
        }
        return new Reply.Alive(noted, ignored);
    }

    Reply register(Command.Register asked) {
        Command.Register register = asked.neededVersion() > activeVersion
                ? new Command.Register(asked.gid(), asked.branches())
                : asked;
        Live live = ledger.live(register.gid());
        if (live == null) {
            return Reply.notFound(register.gid());
        }
        Transaction transaction = live.now;
        if (transaction.state() != State.TRYING) {
            return tooLateToRegister(transaction);
        }
        Map<String, BranchSpec> fresh = new LinkedHashMap<>();
        for (BranchSpec spec : register.branches()) {
            Branch known = transaction.branch(spec.branchId());
            BranchSpec twin = known == null ? fresh.putIfAbsent(spec.branchId(), spec) : null;
            if (known != null && !isRepetition(known, spec) || twin != null && !twin.equals(spec)) {
                return Reply.refused(ErrorCode.BRANCH_CONFLICT, "branch " + spec.branchId()
                        + " is registered already, with other contents", transaction);
            }
        }
        List<Command.Tried> repeated = Reruns.areTracked(transaction, activeVersion)
                ? Reruns.repeatedBy(register, transaction)
                : List.of();
        boolean isNews = !repeated.isEmpty();
        for (Command.Tried tried : register.tried()) {
            Branch known = transaction.branch(tried.branchId());
            if (known == null) {
                return Reply.refused(ErrorCode.INVALID,
                        "tried names branch " + tried.branchId() + ", which is not registered", transaction);
            }
            isNews |= isNews(known, tried);
        }
        if (fresh.isEmpty() && !isNews) {
            return new Reply.Done(transaction, false);
        }
        String problem = branchProblem(fresh.values(), transaction.branches().size());
        if (!problem.isEmpty()) {
            return Reply.refused(ErrorCode.TOO_LARGE, problem, transaction);
        }
        if (ledger.isFullForBranches()) {
            return Reply.refused(ErrorCode.OVERLOADED,
                    "unfinished transactions take " + ledger.liveBytes() + " bytes: cancel, and retry later",
                    transaction);
        }
        Draft draft = ledger.draft(live);
        if (!repeated.isEmpty()) {
            Reruns.awaitEarlierBranches(draft);
            record(draft, repeated);
        }
        record(draft, register.tried());
        addBranches(draft, fresh.values(), register.joined());
        draft.progress();
        ledger.commit(live, draft);
        if (live.now.isPrepared()) {
            ledger.changes.rebound(live);
        }
        return new Reply.Done(live.now, true);
    }

    /** Older rules have no bindings, and require equal addresses. */
    private boolean isRepetition(Branch known, BranchSpec spec) {
        return known.sameAs(spec) && (activeVersion >= Command.Bind.SINCE_VERSION
                || known.forwardUrl().equals(spec.forwardUrl()) && known.backwardUrl().equals(spec.backwardUrl()));
    }

    /** The first record of a Try counts. */
    private static boolean isNews(Branch branch, Command.Tried tried) {
        return branch.tryResultBytes() == Branch.TRY_AWAITED
                || branch.tryResultBytes() < 0 && tried.result() != null;
    }

    private void record(Draft draft, List<Command.Tried> trys) {
        for (Command.Tried tried : trys) {
            for (int i = 0; i < draft.branchCount(); i++) {
                Branch branch = draft.branch(i);
                if (branch.branchId().equals(tried.branchId()) && isNews(branch, tried)) {
                    Payload result = tried.result();
                    draft.replaceBranch(i,
                            branch.withTryResultBytes(result == null ? Branch.NO_RESULT : result.sizeBytes()));
                    if (result != null) {
                        ledger.changes.keep(new StoredPayload(draft.terms.gid(), i, PayloadKind.TRY_RESULT, result));
                    }
                }
            }
        }
    }

    static Reply tooLateToRegister(Transaction transaction) {
        return Reply.refused(ErrorCode.WRONG_STATE,
                "branches can be registered only in the state TRYING; the state is " + transaction.state(),
                transaction);
    }

    /** The reply to a decision about a transaction that is already decided. */
    static Reply decidedBefore(Transaction transaction, Decision decision) {
        State state = transaction.state();
        if (state == State.SETTLED_BY_HAND) {
            return Reply.refused(ErrorCode.WRONG_STATE, "an operator settled it by hand", transaction);
        }
        return state.decision() == decision
                ? new Reply.Done(transaction, false)
                : Reply.refused(ErrorCode.DECISION_CONFLICT, "the opposite decision was already made: state " + state,
                        transaction);
    }

    Reply decide(Command.Decide decide) {
        Live live = ledger.live(decide.gid());
        if (live == null) {
            return Reply.notFound(decide.gid());
        }
        Transaction transaction = live.now;
        State state = transaction.state();
        if (!state.isUndecided()) {
            return decidedBefore(transaction, decide.decision());
        }
        if (transaction.mode() == Mode.SAGA && decide.decision() == Decision.CONFIRM) {
            return Reply.refused(ErrorCode.WRONG_STATE, "a Saga is confirmed automatically when its actions succeed",
                    transaction);
        }
        if (transaction.hasSucceeded()) {
            return Reply.refused(ErrorCode.DECISION_CONFLICT, "all actions of the Saga have succeeded", transaction);
        }
        Reply unknown = unknownBranch(transaction, decide.tryResults());
        if (unknown != null) {
            return unknown;
        }
        Draft draft = ledger.draft(live);
        if (decide.decision() == Decision.CONFIRM) {
            keepTryResults(ledger, draft, decide.tryResults());
            draft.terms = decide.calls().equals(Command.CallChanges.NONE)
                    ? draft.terms
                    : draft.terms.with(decide.calls());
            if (transaction.isPrepared()) {
                draft.terms = draft.terms
                        .with(LegacyKinds.withDecision(draft.terms.kindTerms(), draft.terms.attributes()));
            }
            // The operator who confirms a held transaction vouches for the Trys whose records the restore has lost.
            String gap = activeVersion < 2 || transaction.isHeld()
                    ? ""
                    : gap(draft, decide.givenUp(), decide.tryResults());
            draft.apply(gap.isEmpty() ? Event.CONFIRM_DECIDED : Event.CANCEL_DECIDED, gap);
        } else {
            cancel(draft, decide.reason());
        }
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    /** The refusal of a result whose branch is not registered; null if all are. */
    static @Nullable Reply unknownBranch(Transaction transaction, List<Command.TryResult> results) {
        for (Command.TryResult result : results) {
            if (transaction.branch(result.branchId()) == null) {
                return Reply.refused(ErrorCode.INVALID,
                        "tryResults name branch " + result.branchId() + ", which is not registered", transaction);
            }
        }
        return null;
    }

    static void cancel(Draft draft, String reason) {
        draft.apply(Event.CANCEL_DECIDED, Text.clip(reason.isEmpty() ? "cancelled by the caller" : reason));
    }

    /** Why a transaction cannot be confirmed: a branch whose Try may not have succeeded; empty for none. */
    static String gap(Draft draft, List<String> givenUp, List<Command.TryResult> results) {
        for (int i = 0; i < draft.branchCount(); i++) {
            Branch branch = draft.branch(i);
            if (branch.tryResultBytes() == Branch.TRY_AWAITED
                    && results.stream().noneMatch(result -> result.branchId().equals(branch.branchId()))) {
                return "the Try of branch " + branch.branchId() + " has not succeeded";
            }
            for (String path : givenUp) {
                if (branch.branchId().startsWith(path + ".")) {
                    return "request " + path + " to another service has no answer, and has begun branch "
                            + branch.branchId();
                }
            }
        }
        return "";
    }

    private void addBranches(Draft draft, Collection<BranchSpec> specs, boolean awaitTry) {
        int index = draft.branchCount();
        for (BranchSpec spec : specs) {
            if (spec.payload().sizeBytes() > 0) {
                ledger.changes.keep(new StoredPayload(draft.terms.gid(), index, PayloadKind.PAYLOAD, spec.payload()));
            }
            index++;
        }
        draft.addBranches(specs, awaitTry, texts);
    }

    static void keepTryResults(TransactionTable ledger, Draft draft, List<Command.TryResult> results) {
        for (Command.TryResult result : results) {
            for (int i = 0; i < draft.branchCount(); i++) {
                if (draft.branch(i).branchId().equals(result.branchId())) {
                    draft.replaceBranch(i, draft.branch(i).withTryResultBytes(result.payload().sizeBytes()));
                    ledger.changes
                            .keep(new StoredPayload(draft.terms.gid(), i, PayloadKind.TRY_RESULT, result.payload()));
                }
            }
        }
    }

    private String branchProblem(Collection<BranchSpec> specs, int alreadyThere) {
        return specs.size() + alreadyThere <= ledger.limits().maxBranches()
                ? ""
                : "a transaction has at most " + ledger.limits().maxBranches() + " branches, this one would have "
                        + (specs.size() + alreadyThere);
    }

    /**
     * Ingress checks this too. An invalid command in the log would stop every process that replays it, so the core
     * refuses it.
     */
    private static String shapeProblem(Command.Begin begin) {
        if (begin.deadlineMillis() < 0) {
            return "deadlineMillis is " + begin.deadlineMillis() + ", it must not be negative";
        }
        if (!begin.kindTerms().canBegin(begin.mode())) {
            return "mode " + begin.mode() + " does not support the kind " + begin.kindTerms().kind().wireName();
        }
        if (begin.kindTerms() instanceof KindTerms.OfResources
                && (begin.branches().size() != (begin.kindTerms().isIncident() ? 1 : 0) || begin.imported() != null)) {
            return "a transaction of resources begins without branches, and an incident with one";
        }
        if (begin.order().endsWithListener() && (begin.mode() != Mode.SAGA || begin.branches().isEmpty())) {
            return "only a Saga with branches can end with a listener";
        }
        String twice = namedTwice(begin.branches());
        if (twice != null) {
            return "branch " + twice + " is named twice";
        }
        String problem = begin.imported() == null ? "" : begin.imported().problem(begin);
        return problem.isEmpty() ? begin.order().problem(begin.branches().size()) : problem;
    }

    private static @Nullable String namedTwice(List<BranchSpec> specs) {
        if (specs.size() <= FEW) {
            // Two loops cost less than a set.
            for (int i = 1; i < specs.size(); i++) {
                String id = specs.get(i).branchId();
                for (int before = 0; before < i; before++) {
                    if (specs.get(before).branchId().equals(id)) {
                        return id;
                    }
                }
            }
            return null;
        }
        Set<String> ids = HashSet.newHashSet(specs.size());
        for (BranchSpec spec : specs) {
            if (!ids.add(spec.branchId())) {
                return spec.branchId();
            }
        }
        return null;
    }
}
