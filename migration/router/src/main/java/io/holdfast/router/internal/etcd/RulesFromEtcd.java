package io.holdfast.router.internal.etcd;

import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.Origin;
import io.holdfast.router.internal.journal.Revision;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.internal.journal.UntypedRows;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.rules.Rule;
import io.holdfast.router.rules.Rules;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports each deliberate change of the etcd key into the rules table once, whichever process sees it first. Thread-safe.
 *
 * <p>etcd and the database share no clock. Each pass therefore reads the table first and etcd second, and writes conditionally. The first
 * pass after a rollback records etcd's position as a checkpoint, which covers every write that preceded the rollback. Only a value with a
 * later position and new content is imported.
 *
 * <p>The table owns the rules. The controller copies its other revisions to the key, and a pass records such a copy without importing it.
 */
public final class RulesFromEtcd {

    public static final String IGNORED = "the last change in etcd was not applied, because it may predate a rollback or"
            + " another change of the rules. To apply it, write it again with a new version";

    private static final Logger LOG = System.getLogger(RulesFromEtcd.class.getName());
    private static final String NEW_CLUSTER = "new or restored etcd cluster; waiting for its next change";
    private static final String SUPERSEDED = "the value in etcd is superseded; waiting for its next change";
    private static final String AGREED = "etcd has the active rules";
    private static final int MAX_ATTEMPTS = 5;

    private final RulesTable table;
    private final AvailabilityCheck availability;
    /** The cluster of the last completed pass. */
    private volatile String followed = "";

    public RulesFromEtcd(RulesTable table, AvailabilityCheck availability) {
        this.availability = availability;
        this.table = table;
    }

    /**
     * Brings the table up to date.
     *
     * @return why the value in etcd is invalid or was ignored; otherwise empty
     * @throws IOException if etcd, or an engine that would receive traffic, is unavailable
     */
    public String synchronize(RulesSource source) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<Revision> history = table.revisions();
            Reading reading = source.read();
            Pass pass = new Pass(history, reading);
            if (pass.run()) {
                followed = reading.cluster();
                return isIgnored(reading) ? IGNORED : pass.value.problem();
            }
        }
        throw new JournalException("the rules were changed concurrently " + MAX_ATTEMPTS + " times in a row");
    }

    /** Returns whether the value was recorded in a checkpoint without having been applied. Changes nothing. */
    public boolean isIgnored(Reading reading) {
        return new Pass(table.revisions(), reading).isIgnored();
    }

    /** Returns whether the key has been deleted, and that rollback is still to be applied. Changes nothing. */
    public boolean isDeletionPending(Reading reading) {
        return new Pass(table.revisions(), reading).isDeletionPending();
    }

    /**
     * Returns the active document if it is due to replace this value. Each revision is copied once, and never over a write that has not
     * been applied. Changes nothing.
     */
    public Optional<String> replacement(Reading reading) {
        return new Pass(table.revisions(), reading).replacement();
    }

    /** One comparison of the table with etcd. The methods that write return false if another process wrote first. */
    private final class Pass {

        private final List<Revision> history;
        private final long latestRevision;
        private final long lastImport;
        private final EtcdPosition position;
        private final EtcdValue value;
        private final Map<Long, String> fingerprints = new HashMap<>();

        Pass(List<Revision> history, Reading reading) {
            this.history = history;
            position = EtcdPosition.of(reading);
            value = EtcdValue.of(reading.value());
            latestRevision = history.isEmpty() ? 0 : history.get(0).number();
            lastImport = last(Origin.IMPORT);
        }

        boolean isIgnored() {
            return !position.isDeleted() && sinceImport().anyMatch(this::hasValue) && !wasApplied();
        }

        boolean isDeletionPending() {
            Revision previous = previous();
            return position.isDeleted() && previous != null && position.continues(positionOf(previous))
                    && position.isWrittenSince(positionOf(previous)) && !isRedundantDeletion();
        }

        Optional<String> replacement() {
            if (history.isEmpty() || isDocumentOf(latestRevision) || fingerprint(latestRevision).isEmpty()) {
                return Optional.empty();
            }
            Revision previous = previous();
            boolean isHandled = previous != null && position.continues(positionOf(previous))
                    && !position.isWrittenSince(positionOf(previous));
            return isHandled && !isAgreed(history.get(0)) && (position.isDeleted() || wasApplied())
                    ? Optional.of(table.document(latestRevision))
                    : Optional.empty();
        }

        boolean run() throws IOException {
            if (history.isEmpty()) {
                return position.isDeleted() || !value.isValid() || apply(value.document(), UntypedRows.FIRST_RULES);
            }
            Revision previous = previous();
            if (previous == null || !position.continues(positionOf(previous))) {
                return checkpoint(NEW_CLUSTER);
            }
            boolean isWritten = position.isWrittenSince(positionOf(previous));
            boolean isOverridden = lastProtected() > previous.number();
            if (isWritten && isDocumentOf(latestRevision)) {
                Revision latest = history.get(0);
                return record(latest, isAgreed(latest) ? latest.etcdFingerprint() : value.fingerprint(), AGREED);
            }
            if (isWritten && value.isFullRollback() && !isRedundantDeletion()
                    && (!isOverridden || obstacle(value.document()).isEmpty())) {
                return apply(value.document(),
                        position.isDeleted() ? UntypedRows.KEY_DELETED : UntypedRows.KEY_CHANGED);
            }
            if (isOverridden || isWritten && isLateCopy()) {
                return checkpoint(SUPERSEDED);
            }
            if (!value.isValid()) {
                return true;
            }
            boolean isKnown = position.isDeleted() || hasValue(previous) || sinceImport().anyMatch(this::hasValue);
            if (!isWritten) {
                return isKnown || checkpoint(NEW_CLUSTER);
            }
            if (isKnown && !hasOnlyAdvanced()) {
                return record(previous, previous.etcdFingerprint(), SUPERSEDED);
            }
            return isReplayed() ? checkpoint(NEW_CLUSTER) : apply(edited(), UntypedRows.KEY_CHANGED);
        }

        /** While a service moves to another etcd, its processes follow two clusters, and each continues with its own. */
        private @Nullable Revision previous() {
            boolean isFollowed = followed.equals(position.cluster());
            return history.stream().filter(row -> row.etcd() != null)
                    .filter(row -> !isFollowed || positionOf(row).cluster().equals(followed)).findFirst().orElse(null);
        }

        private long last(Origin origin) {
            return history.stream().filter(row -> row.origin() == origin).mapToLong(Revision::number).findFirst()
                    .orElse(0);
        }

        /** Returns the latest revision that an earlier or repeated write must not undo. */
        private long lastProtected() {
            return Math.max(last(Origin.OVERRIDE), last(Origin.FINISH));
        }

        private Stream<Revision> sinceImport() {
            return history.stream().filter(row -> row.number() >= lastImport);
        }

        /** Importing it would let a tool that deletes and recreates the key undo the rollback. */
        private boolean isRedundantDeletion() {
            return position.isDeleted() && EtcdValue.of(table.document(latestRevision)).isFullRollback();
        }

        /** In this case there is no rollback to protect, and writing an earlier value again returns to it. */
        private boolean hasOnlyAdvanced() {
            return last(Origin.ADVANCE) > lastImport && lastProtected() <= lastImport;
        }

        /** The copy of a revision can reach etcd after the next revision, such as a rollback, has been entered. */
        private boolean isLateCopy() {
            return sinceImport().anyMatch(row -> isDocumentOf(row.number())) && sinceImport().noneMatch(this::hasValue);
        }

        /** A second restore, from a later backup, moves forward to a write that was already handled. */
        private boolean isReplayed() {
            return history.stream().filter(row -> position.text().equals(row.etcd())).anyMatch(this::hasValue);
        }

        private boolean wasApplied() {
            return sinceImport()
                    .anyMatch(row -> isDocumentOf(row.number()) || row.number() == lastImport && hasValue(row));
        }

        /**
         * Returns the document to import. A key that could not be updated has an outdated percentage, which an edit of its merchant or
         * domain rules must not restore.
         */
        private String edited() {
            Optional<Rules> agreed = history.stream().filter(this::isAgreed).findFirst()
                    .map(row -> Rules.parse(table.document(row.number())));
            if (agreed.isEmpty() || fingerprint(latestRevision).isEmpty()) {
                return value.document();
            }
            Rules written = Rules.parse(value.document());
            Rules active = Rules.parse(table.document(latestRevision));
            boolean isEdit = split(written).equals(split(agreed.get()))
                    && !exceptions(written).equals(exceptions(Rules.parse(table.document(lastImport))));
            return isEdit && !split(written).equals(split(active))
                    ? written.with(written.version(), active.forAll(), active.fallback(), active.shadow()).toJson()
                    : value.document();
        }

        /** Returns whether etcd was seen to hold the document of the row. */
        private boolean isAgreed(Revision row) {
            return !recorded(row).isEmpty() && recorded(row).equals(fingerprint(row.number()));
        }

        private boolean hasValue(Revision row) {
            return value.isValid() && recorded(row).equals(value.fingerprint());
        }

        /** Returns the fingerprint of the value that the row accounts for; empty for none. */
        private String recorded(Revision row) {
            return row.origin() == Origin.IMPORT && row.etcdFingerprint().isEmpty()
                    ? fingerprint(row.number())
                    : row.etcdFingerprint();
        }

        private boolean isDocumentOf(long revision) {
            return value.isValid() && fingerprint(revision).equals(value.fingerprint());
        }

        private String fingerprint(long revision) {
            return fingerprints.computeIfAbsent(revision, number -> EtcdValue.of(table.document(number)).fingerprint());
        }

        private Optional<String> obstacle(String document) {
            return availability.obstacleWithoutFailover(table.document(latestRevision), document);
        }

        private boolean apply(String document, String reason) throws IOException {
            Optional<String> obstacle = obstacle(document);
            if (obstacle.isPresent()) {
                throw new IOException(obstacle.get());
            }
            return table.enter(latestRevision, Change.ofEtcd(Origin.IMPORT, document, reason, position.text(),
                    document.equals(value.document()) ? "" : value.fingerprint()));
        }

        private boolean checkpoint(String reason) {
            Revision latest = history.get(0);
            boolean isRecorded = latest.etcd() == null ? record(latest, value.fingerprint(), reason) : append(reason);
            if (isRecorded && !wasApplied()) {
                LOG.log(Level.WARNING, "rules revision " + latestRevision + " remains active: " + reason);
            }
            return isRecorded;
        }

        /** Prefers an update, because a new revision would pause automatic advancing and hide who rolled back. */
        private boolean record(Revision row, String fingerprint, String reasonOfNewRow) {
            return switch (table.recordEtcd(row, position.text(), fingerprint)) {
                case DONE -> true;
                case CONFLICT -> false;
                case NOT_PERMITTED -> append(reasonOfNewRow);
            };
        }

        private boolean append(String reason) {
            return table.enter(latestRevision,
                    Change.ofEtcd(Origin.CHECKPOINT, table.document(latestRevision), reason, position.text(),
                            value.fingerprint()));
        }
    }

    /** The part of a document that a step sets. */
    private static List<@Nullable Object> split(Rules rules) {
        return Arrays.asList(rules.forAll(), rules.fallback(), rules.shadow());
    }

    /** The merchant and domain rules. */
    private static List<Rule> exceptions(Rules rules) {
        return rules.rules().stream().filter(rule -> !rule.isForAll()).toList();
    }

    private static EtcdPosition positionOf(Revision row) {
        return EtcdPosition.parse(Objects.requireNonNull(row.etcd()));
    }
}
