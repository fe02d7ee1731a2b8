package io.holdfast.store;

import io.holdfast.core.Branch;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a snapshot is consistent: the counts in its header, unfinished transactions, their payloads, the archive.
 */
final class SnapshotCheck {

    private final Snapshot.Header header;
    private final RowChecks rows;
    private final Findings findings;
    private final Core.Restoration restoration;
    private final CRC32C crc = new CRC32C();
    private long unfinished;
    private boolean isRestorable = true;
    private long bodiesDue;
    private long bodiesFound;

    SnapshotCheck(Snapshot.Header header, RowChecks rows) {
        this.header = header;
        this.rows = rows;
        this.findings = rows.findings;
        this.restoration = Core.restore(header);
    }

    /** @return the core; null if it cannot be restored, which this has reported */
    @Nullable
    Core run() throws StorageException {
        rows.meta();
        rows.forEach(Family.LIVE, this::live);
        if (unfinished != header.createdOrdinals() - header.finishedOrdinals()) {
            findings.damaged("live has " + unfinished + " rows, but " + header.createdOrdinals()
                    + " transactions were created and " + header.finishedOrdinals() + " have finished");
            isRestorable = false;
        }
        List<Finished> kept = new ArrayList<>();
        new ArchiveCheck(header, rows).run(kept::add);
        Core core = isRestorable ? restore(kept) : null;
        if (core == null) {
            rows.forEach(Family.BODIES, (key, value) -> rows.isWhole(Family.BODIES, key, value));
            return null;
        }
        rows.forEach(Family.BODIES, (key, value) -> body(core, key, value));
        if (bodiesFound != bodiesDue) {
            findMissing(core);
        }
        return core;
    }

    private void live(byte[] key, byte[] value) {
        Unfinished row = rows.unfinished(key, value);
        unfinished++;
        if (row == null) {
            isRestorable = false;
            return;
        }
        if (row.ordinal() >= header.createdOrdinals()) {
            findings.damaged(
                    RowChecks.nameOf(Family.LIVE, key) + ": only " + header.createdOrdinals()
                            + " transactions were created");
        }
        try {
            restoration.unfinished(row);
        } catch (IllegalStateException e) {
            findings.damaged(RowChecks.nameOf(Family.LIVE, key) + ": " + e.getMessage());
            isRestorable = false;
        }
        for (Branch branch : row.transaction().branches()) {
            bodiesDue += (branch.payloadBytes() > 0 ? 1 : 0) + (branch.tryResultBytes() > 0 ? 1 : 0);
        }
    }

    private @Nullable Core restore(List<Finished> kept) {
        try {
            kept.forEach(restoration::finished);
            return restoration.core();
        } catch (IllegalStateException e) {
            findings.damaged("the snapshot is inconsistent: " + e.getMessage());
            return null;
        }
    }

    private void body(Core core, byte[] key, byte[] value) {
        if (!rows.isWhole(Family.BODIES, key, value)) {
            return;
        }
        BodyKey body = BodyKey.of(key);
        Transaction transaction = body == null ? null : core.find(body.gid());
        if (body == null || transaction == null || transaction.state().isFinished()
                || body.branchIndex() >= transaction.branches().size() || body.branchIndex() < 0) {
            findings.damaged(RowChecks.nameOf(Family.BODIES, key) + ": no unfinished transaction has such a branch");
            return;
        }
        String wrong = contradiction(transaction.branches().get(body.branchIndex()), body, value);
        if (wrong != null) {
            findings.damaged(RowChecks.nameOf(Family.BODIES, key) + ": " + wrong);
        } else if (value.length > Sealed.CRC_BYTES) {
            bodiesFound++;
        }
    }

    private @Nullable String contradiction(Branch branch, BodyKey key, byte[] value) {
        int bytes = value.length - Sealed.CRC_BYTES;
        int due = switch (key.kind()) {
            case PAYLOAD -> branch.payloadBytes();
            case TRY_RESULT -> branch.tryResultBytes();
        };
        if (bytes != due) {
            return "it has " + bytes + " bytes, but its branch records " + due;
        }
        crc.reset();
        crc.update(value, Sealed.CRC_BYTES, bytes);
        return switch (key.kind()) {
            case PAYLOAD ->
                (int) crc.getValue() == branch.payloadCrc32c()
                        ? null
                        : "it does not match the payload of its branch";
            // The branch knows only the size; the checksum of the row was right.
            case TRY_RESULT -> null;
        };
    }

    private void findMissing(Core core) throws StorageException {
        List<Transaction> all = new ArrayList<>();
        core.forEach(0, (ordinal, transaction) -> transaction.state().isFinished() || all.add(transaction));
        for (Transaction transaction : all) {
            for (int i = 0; i < transaction.branches().size(); i++) {
                Branch branch = transaction.branches().get(i);
                require(transaction.gid(), i, PayloadKind.PAYLOAD, branch.payloadBytes());
                require(transaction.gid(), i, PayloadKind.TRY_RESULT, branch.tryResultBytes());
            }
        }
    }

    private void require(String gid, int branchIndex, PayloadKind kind, int bytes) throws StorageException {
        byte[] key = Keys.body(gid, branchIndex, kind);
        if (bytes > 0 && rows.db.get(Family.BODIES, key) == null) {
            findings.damaged(RowChecks.nameOf(Family.BODIES, key) + ": it is missing");
        }
    }
}
