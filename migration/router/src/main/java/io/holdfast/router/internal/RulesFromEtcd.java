package io.holdfast.router.internal;

import io.holdfast.router.internal.RulesOrigin.Kind;
import io.holdfast.router.journal.Database;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.journal.RulesTable;
import io.holdfast.router.source.Reading;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Imports each deliberate change of the etcd key into the rules table once, whichever process sees it first. Not thread-safe.
 *
 * <p>etcd and the database share no clock. Each pass therefore reads the table first and etcd second, and writes conditionally. The first
 * pass after a rollback records etcd's position as a checkpoint, which covers every write that preceded the rollback. Only a value with a
 * later position and new content is imported.
 */
public final class RulesFromEtcd {

    public static final String IGNORED = "the last change in etcd was not applied, because it may predate a rollback or"
            + " another change of the rules. To apply it, write it again with a new version";

    private static final Logger LOG = System.getLogger(RulesFromEtcd.class.getName());
    /** If none of these rows has a position, the cluster counts as new, which is safe. */
    private static final int MAX_HISTORY_ROWS = 200;
    private static final int MAX_ATTEMPTS = 5;

    private final RulesTable table;
    private final RulesOrigins origins;
    private final AvailabilityCheck availability;
    /** The cluster of the last completed pass. */
    private String followed = "";

    public RulesFromEtcd(Database database, String service, AvailabilityCheck availability) {
        this.availability = availability;
        table = new RulesTable(database, service);
        origins = new RulesOrigins(database, service);
    }

    /**
     * Brings the table up to date.
     *
     * @return why the value in etcd is invalid or was ignored; otherwise empty
     * @throws IOException if etcd, or an engine that would receive traffic, is unavailable
     */
    public String synchronize(RulesSource source) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<RulesOrigin> history = origins.latest(MAX_HISTORY_ROWS);
            Reading reading = source.read();
            EtcdValue value = EtcdValue.of(reading.value());
            if (new Pass(history, EtcdPosition.of(reading), value).run()) {
                followed = reading.cluster();
                return isIgnored(reading) ? IGNORED : value.problem();
            }
        }
        throw new JournalException("the rules were changed concurrently " + MAX_ATTEMPTS + " times in a row");
    }

    /** Returns whether the value was recorded in a checkpoint without having been applied. Changes nothing. */
    public boolean isIgnored(Reading reading) {
        return new Pass(origins.latest(MAX_HISTORY_ROWS), EtcdPosition.of(reading), EtcdValue.of(reading.value()))
                .isIgnored();
    }

    /** One comparison of the table with etcd. The methods that write return false if another process wrote first. */
    private final class Pass {

        private final List<RulesOrigin> history;
        private final long latestRevision;
        private final long lastImport;
        private final EtcdPosition position;
        private final EtcdValue value;

        Pass(List<RulesOrigin> history, EtcdPosition position, EtcdValue value) {
            this.history = history;
            this.position = position;
            this.value = value;
            latestRevision = history.isEmpty() ? 0 : history.get(0).revision();
            lastImport = last(Kind.IMPORT);
        }

        boolean isIgnored() {
            List<Kind> sightings = history.stream().filter(row -> row.revision() >= lastImport).filter(this::hasValue)
                    .map(RulesOrigin::kind).toList();
            return !position.isDeleted() && !sightings.isEmpty() && !sightings.contains(Kind.IMPORT)
                    && !EtcdValue.of(document(latestRevision)).fingerprint().equals(value.fingerprint());
        }

        boolean run() throws IOException {
            if (history.isEmpty()) {
                return position.isDeleted() || !value.isValid() || apply(RulesOrigin.FIRST_RULES);
            }
            RulesOrigin previous = previous();
            if (previous == null || !position.continues(positionOf(previous))) {
                return checkpoint(RulesOrigin.NEW_CLUSTER);
            }
            boolean isWritten = position.isWrittenSince(positionOf(previous));
            boolean isOverridden = last(Kind.OVERRIDE) > previous.revision();
            if (isWritten && value.isFullRollback() && !isRedundantDeletion()
                    && (!isOverridden || obstacle().isEmpty())) {
                return apply(position.isDeleted() ? RulesOrigin.KEY_DELETED : RulesOrigin.KEY_CHANGED);
            }
            if (isOverridden) {
                return checkpoint(RulesOrigin.SUPERSEDED);
            }
            if (!value.isValid()) {
                return true;
            }
            boolean isKnown = position.isDeleted() || isKnown(previous);
            if (!isWritten) {
                return isKnown || checkpoint(RulesOrigin.NEW_CLUSTER);
            }
            if (isKnown && !hasOnlyAdvanced()) {
                return record(previous, previous.storedReason(), RulesOrigin.SUPERSEDED);
            }
            return isReplayed() ? checkpoint(RulesOrigin.NEW_CLUSTER) : apply(RulesOrigin.KEY_CHANGED);
        }

        /** While a service moves to another etcd, its processes follow two clusters, and each continues with its own. */
        private @Nullable RulesOrigin previous() {
            boolean isFollowed = followed.equals(position.cluster());
            return history.stream().filter(row -> row.etcd() != null)
                    .filter(row -> !isFollowed || positionOf(row).cluster().equals(followed)).findFirst().orElse(null);
        }

        private long last(Kind kind) {
            return history.stream().filter(row -> row.kind() == kind).mapToLong(RulesOrigin::revision).findFirst()
                    .orElse(0);
        }

        /** Importing it would let a tool that deletes and recreates the key undo the rollback. */
        private boolean isRedundantDeletion() {
            return position.isDeleted() && EtcdValue.of(document(latestRevision)).isFullRollback();
        }

        /** In this case there is no rollback to protect, and writing the previous value again returns to it. */
        private boolean hasOnlyAdvanced() {
            return last(Kind.ADVANCE) > lastImport && last(Kind.OVERRIDE) <= lastImport;
        }

        /** Returns whether etcd has held this content at or since the last import. */
        private boolean isKnown(RulesOrigin previous) {
            return history.stream().filter(row -> row.revision() >= lastImport || row.equals(previous))
                    .anyMatch(this::hasValue);
        }

        /** A second restore, from a later backup, moves forward to a write that was already handled. */
        private boolean isReplayed() {
            return history.stream().filter(row -> position.text().equals(row.etcd())).anyMatch(this::hasValue);
        }

        private boolean hasValue(RulesOrigin row) {
            if (row.kind() != Kind.IMPORT) {
                return row.hasFingerprintOf(value);
            }
            String document = document(row.revision());
            return document.equals(value.document())
                    || EtcdValue.of(document).fingerprint().equals(value.fingerprint());
        }

        private Optional<String> obstacle() {
            return availability.obstacleWithoutFailover(document(latestRevision), value.document());
        }

        private boolean apply(String reason) throws IOException {
            Optional<String> obstacle = obstacle();
            if (obstacle.isPresent()) {
                throw new IOException(obstacle.get());
            }
            return table.enter(latestRevision, value.document(), null, position.text(), RulesOrigin.ETCD_AUTHOR,
                    reason);
        }

        private boolean checkpoint(String reason) {
            RulesOrigin latest = history.get(0);
            boolean isRecorded = latest.etcd() == null
                    ? record(latest, RulesOrigin.withFingerprint(latest.storedReason(), value), reason)
                    : append(reason);
            if (isRecorded) {
                LOG.log(Level.WARNING, "rules revision " + latestRevision + " remains active: " + reason);
            }
            return isRecorded;
        }

        /** Prefers an update, because a new revision would pause automatic advancing and hide who rolled back. */
        private boolean record(RulesOrigin row, String storedReason, String reasonOfNewRow) {
            return switch (origins.update(row, position, storedReason)) {
                case DONE -> true;
                case CONFLICT -> false;
                case NOT_PERMITTED -> append(reasonOfNewRow);
            };
        }

        private boolean append(String reason) {
            return table.enter(latestRevision, document(latestRevision), null, position.text(), RulesOrigin.ETCD_AUTHOR,
                    RulesOrigin.withFingerprint(reason, value));
        }
    }

    private String document(long revision) {
        return table.before(revision + 1).document();
    }

    private static EtcdPosition positionOf(RulesOrigin row) {
        return EtcdPosition.parse(Objects.requireNonNull(row.etcd()));
    }
}
