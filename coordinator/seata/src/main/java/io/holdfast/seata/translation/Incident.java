package io.holdfast.seata.translation;

import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.Bounds;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.ResourceBundle;

/**
 * A doubt about the data of Seata's clients that no unfinished transaction can carry, as after a restore. A transaction of its own records
 * it. The only call of that one always fails, which keeps it flagged until an operator settles it.
 *
 * @param name the id of the only branch
 */
public record Incident(String name) {

    public static final Incident RESTORED_BACKUP = new Incident("RESTORED_BACKUP");
    public static final Incident RESTORED_TRANSACTION = new Incident("RESTORED_TRANSACTION");

    private static final ResourceBundle ADVICE = ResourceBundle.getBundle("io.holdfast.seata.translation.incidents",
            Locale.ROOT);

    /** Every incident that a store can contain. */
    public static List<Incident> all() {
        return ADVICE.keySet().stream().sorted().map(Incident::new).toList();
    }

    /** The incident that the transaction records; empty for any other transaction. */
    public static Optional<Incident> of(Transaction transaction) {
        if (!transaction.hasResources() || transaction.branches().isEmpty()) {
            return Optional.empty();
        }
        String branchId = transaction.branches().getFirst().branchId();
        // The ids of other branches are numbers.
        return Character.isLetter(branchId.charAt(0)) ? Optional.of(new Incident(branchId)) : Optional.empty();
    }

    /** The xid that the recorded incident concerns; empty for any other transaction. */
    public static Optional<String> subjectOf(Transaction transaction) {
        return of(transaction)
                .map(incident -> Objects.requireNonNull(transaction.branches().getFirst().resource()).id());
    }

    /** The gid under which an incident is recorded. */
    public static String gid(String subject, String part) {
        return Bounds.knownGid("xid", subject + ":late:" + part);
    }

    /** Of its only call, which reaches no participant. */
    public String address() {
        return Addresses.of(ResourceType.TCC, "", name);
    }

    /** What may have happened, and what an operator has to do. */
    public String advice() {
        return ADVICE.getString(name);
    }
}
