package io.holdfast.router.engine;

import io.holdfast.api.Mode;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.dtm.HiddenBranches;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A dtm, or what speaks its interface. */
final class DtmEngine implements Engine {

    private static final String DONE = "succeed";
    private static final String OPEN = "prepared";
    private static final String VOID = "nobody began it in time";
    /** The {@code custom_data} of a transaction that only exists to block its gid. */
    private static final String PLACEHOLDER = "{\"holdfast_placeholder\":true}";
    private static final String STOPPED = "it failed without a rollback reason, which suggests forceStop";
    /** A submitted Saga can still roll back; these modes cannot. */
    private static final Set<String> DECIDED_BY_SUBMIT = Set.of("tcc", "xa", "msg");

    private final DtmClient client;
    private final boolean isDtm;

    /** @param isDtm whether it refuses the gids of what has ended, as dtm does */
    DtmEngine(Http http, boolean isDtm) {
        this.client = new DtmClient(http);
        this.isDtm = isDtm;
    }

    @Override
    public Finding find(String gid) throws EngineException {
        return findingIn(gid, client.query(gid));
    }

    /** A repeated {@code submit} makes dtm mark a TCC or XA transaction as succeeded without its pending calls. */
    @Override
    public Inspection inspect(String gid) throws EngineException {
        DtmDetails found = client.query(gid);
        Finding finding = findingIn(gid, found);
        DtmTransaction transaction = found.transaction();
        // Only SQL stores, which keep no steps, cannot hide the branches of a message.
        boolean isReliable = transaction.transType().equals("msg")
                && transaction.steps().isEmpty();
        return new Inspection(finding, isDtm && finding.status() == Status.COMMITTING && !isReliable, false);
    }

    private Finding findingIn(String gid, DtmDetails found) throws EngineException {
        DtmTransaction transaction = found.transaction();
        // An adapter for another engine need not repeat the gid.
        if (transaction.equals(DtmTransaction.NONE)) {
            return Finding.unknown(gid);
        }
        Finding finding = finding(transaction);
        List<DtmDetails.Branch> branches = found.branches();
        String broken = brokenIn(finding.status(), transaction, branches);
        if (isDtm && finding.status() == Status.COMMITTED && branches.isEmpty() && wasPlaceholder(found)) {
            broken = "a late attempt committed an empty TCC placeholder, so no step ran. Check the upstream's mode (old.type)";
        }
        if (isDtm && broken.isEmpty()) {
            broken = new HiddenBranches(client).causeOfSkippedCalls(found)
                    .map(other -> "dtm may have skipped calls, because gid " + other + " hides its branches in BoltDB")
                    .orElse("");
        }
        return broken.isEmpty() ? finding : new Finding(finding.gid(), Status.BROKEN, broken, finding.facts());
    }

    /** For a transaction without branches. On Redis and BoltDB, a submit replaces the placeholder's record but stores no branches. */
    private boolean wasPlaceholder(DtmDetails found) throws EngineException {
        return found.transaction().customData().equals(PLACEHOLDER)
                || !found.transaction().steps().isEmpty() && new HiddenBranches(client).hidingGid(found).isEmpty();
    }

    private static Finding finding(DtmTransaction transaction) throws EngineException {
        boolean isSubmitFinal = DECIDED_BY_SUBMIT.contains(transaction.transType());
        String said = transaction.status();
        Status status = switch (said) {
            case "prepared" -> Status.UNDECIDED;
            case "submitted" -> isSubmitFinal ? Status.COMMITTING : Status.UNDECIDED;
            case "aborting" -> Status.ROLLING_BACK;
            case "succeed" -> Status.COMMITTED;
            case "failed" -> Status.ROLLED_BACK;
            default -> throw new EngineException("the engine reported the status \"" + said
                    + "\", which this version does not support");
        };
        return new Finding(transaction.gid(), status, transaction.rollbackReason(),
                facts(transaction.customData()));
    }

    private static String facts(String customData) {
        try {
            return Json.text(Json.readObject(customData), "facts");
        } catch (IOException e) {
            // Of another program.
            return "";
        }
    }

    /**
     * What shows that a transaction was stopped half way, or has ended without some of its calls: dtm has no status for that. Empty if
     * nothing does.
     */
    private static String brokenIn(Status status, DtmTransaction transaction, List<DtmDetails.Branch> branches) {
        boolean hasFailed = status == Status.ROLLED_BACK;
        boolean lacksReason = hasFailed && transaction.rollbackReason().isEmpty();
        return switch (transaction.transType()) {
            case "tcc", "xa" -> missingCall(status, branches);
            // An aborted message has no rollback reason either, but none of it was delivered.
            case "msg" ->
                hasFailed && hasCompleted(branches, "action") ? "the message was stopped after a partial delivery" : "";
            // The client runs a workflow, so dtm does not know which calls are required.
            case "workflow" ->
                lacksReason && hasCompleted(branches, "action") && !hasCompleted(branches, "rollback") ? STOPPED : "";
            default -> lacksReason ? STOPPED : missingCall(status, branches);
        };
    }

    private static boolean hasCompleted(List<DtmDetails.Branch> branches, String op) {
        return branches.stream()
                .anyMatch(branch -> branch.op().equals(op) && branch.status().equals(DONE));
    }

    private static String missingCall(Status status, List<DtmDetails.Branch> branches) {
        Map<String, String> forward = new HashMap<>();
        for (DtmDetails.Branch branch : branches) {
            forward.put(branch.branchId() + " " + branch.op(), branch.status());
        }
        for (DtmDetails.Branch branch : branches) {
            String id = branch.branchId();
            String state = branch.status();
            switch (branch.op()) {
                case "confirm", "commit" -> {
                    if (status == Status.COMMITTED && !state.equals(DONE)) {
                        return "branch " + id + " was never confirmed";
                    }
                }
                case "cancel", "rollback" -> {
                    if (status == Status.ROLLED_BACK && !state.equals(DONE)) {
                        return "branch " + id + " was never cancelled";
                    }
                }
                case "compensate" -> {
                    String action = forward.getOrDefault(id + " action", OPEN);
                    if (status == Status.ROLLED_BACK && state.equals(OPEN) && !action.equals(OPEN)
                            && !branch.url().isEmpty()) {
                        return "branch " + id + " was never compensated";
                    }
                }
                default -> {
                    // An action.
                }
            }
        }
        return "";
    }

    @Override
    public Page newest(String position, int limit) throws EngineException {
        DtmClient.Page page = client.list(position, limit);
        List<Finding> findings = new ArrayList<>();
        for (DtmTransaction transaction : page.transactions()) {
            findings.add(finding(transaction));
        }
        return new Page(findings, page.nextPosition());
    }

    @Override
    public boolean forbid(String gid, Mode mode) throws EngineException {
        if (!isDtm) {
            return false;
        }
        if (mode == Mode.SAGA) {
            // An empty TCC would not do: a Saga submitted before its abort would be told yes, and call nothing. This one cannot succeed.
            Http.Answer prepared = client.post("prepare",
                    Map.of("gid", gid, "trans_type", "saga", "custom_data", PLACEHOLDER, "steps",
                            List.of(Map.of("action", client.url() + "/api/dtmsvr/abort", "compensate", "")), "payloads",
                            List.of(Json.write(Map.of("gid", gid, "trans_type", "saga")))));
            if (prepared.status() != 400) {
                return prepared.isSuccess() && abortPlaceholder(gid);
            }
            // A Holdfast behind dtm's interface prepares no Saga. It refuses one under the gid of a TCC.
        }
        return client.post("prepare", Map.of("gid", gid, "trans_type", "tcc", "custom_data", PLACEHOLDER))
                .isSuccess() && abortPlaceholder(gid);
    }

    /**
     * dtm acknowledges every prepare of a prepared gid, so the transaction may belong to a late attempt, or such an attempt may have
     * registered a branch with the placeholder. Both are left alone. The abort itself is atomic: it fails after a submit.
     */
    private boolean abortPlaceholder(String gid) throws EngineException {
        DtmDetails found = client.query(gid);
        boolean isUnused = found.transaction().customData().equals(PLACEHOLDER)
                && found.branches().stream()
                        .allMatch(branch -> Set.of("action", "compensate").contains(branch.op()));
        return isUnused
                && client.post("abort", Map.of("gid", gid, "trans_type", "tcc", "rollback_reason", VOID))
                        .isSuccess()
                && find(gid).status().isRollback();
    }

    @Override
    public boolean provesAbsence() {
        return isDtm;
    }

    @Override
    public boolean takesUpAgain() {
        return false;
    }

    @Override
    public String url() {
        return client.url();
    }
}
