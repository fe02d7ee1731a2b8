package io.holdfast.admin.overview;

import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.seata.translation.Incident;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Identifies a row of the overview. Every unfinished transaction has exactly one, so a filter by its id selects no other row. */
public record CauseKey(Overview.Party waitsFor, String target, String errorPattern) {

    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    /** Short enough for the filter {@code errorContains}. */
    private static final int MAX_ERROR_CODE_POINTS = 120;
    /** IDs and amounts in an error must not split a cause, but an HTTP status must. */
    private static final Pattern VARIABLE_WORD = Pattern.compile("\\b(?![1-5]\\d\\d\\b)[A-Za-z_-]*+\\d[\\w-]*+");

    /** @param patterns {@link #pattern}, or a cache of it */
    static CauseKey of(Transaction transaction, Diagnosis diagnosis, UnaryOperator<String> patterns) {
        return new CauseKey(partyOf(transaction),
                needsRepair(transaction) || transaction.isHeld() ? "" : diagnosis.owedTarget(),
                patterns.apply(error(transaction, diagnosis)));
    }

    static String error(Transaction transaction, Diagnosis diagnosis) {
        return transaction.isPaused() ? "" : clip(diagnosis.lastError());
    }

    String id() {
        byte[] name = String.join("\n", waitsFor.name(), target, errorPattern).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(name).getLeastSignificantBits());
    }

    public static void checkId(String field, String id) {
        if (!id.isEmpty() && !ID.matcher(id).matches()) {
            throw ApiProblem.field(field, ApiProblem.shown(id), "the id of a cause in the overview");
        }
    }

    /** An empty id matches every transaction. */
    public static boolean matches(String id, Transaction transaction, List<PendingCall> calls) {
        return id.isEmpty()
                || of(transaction, Diagnosis.ofListed(transaction, calls), CauseKey::pattern).id().equals(id);
    }

    private static Overview.Party partyOf(Transaction transaction) {
        if (transaction.isPaused()) {
            return transaction.isHeld() ? Overview.Party.RESTORE : Overview.Party.OPERATOR;
        }
        if (needsRepair(transaction)) {
            return Overview.Party.REPAIR;
        }
        if (transaction.isSuspended()) {
            return Overview.Party.EVENT;
        }
        return transaction.state() == State.TRYING ? Overview.Party.CALLER : Overview.Party.PARTICIPANT;
    }

    private static boolean needsRepair(Transaction transaction) {
        return transaction.isBlocked() || transaction.isRejectedMessage() || Incident.of(transaction).isPresent();
    }

    static String pattern(String error) {
        return VARIABLE_WORD.matcher(error).replaceAll("#");
    }

    private static String clip(String error) {
        return error.codePointCount(0, error.length()) <= MAX_ERROR_CODE_POINTS
                ? error
                : error.substring(0, error.offsetByCodePoints(0, MAX_ERROR_CODE_POINTS));
    }
}
