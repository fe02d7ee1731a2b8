package io.holdfast.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.codec.EntryReader;
import java.nio.ByteBuffer;

/**
 * Brings a core from the snapshot that it was restored from to the end of the log. Owned by one thread, like the core.
 */
public final class Replay {

    /** How much a restore raises the boot number: more starts than a server has between a backup and its restore. Part of stored logs. */
    public static final long BOOTS_SKIPPED = 1_000_000;

    private final Core core;
    private final EntryReader reader = new EntryReader();
    private final long snapshotSequence;

    /** @param core as restored from the store */
    public Replay(Core core) {
        this.core = core;
        this.snapshotSequence = core.sequence();
    }

    /** The last entry that the snapshot contains. */
    public long snapshotSequence() {
        return snapshotSequence;
    }

    /**
     * Applies the next entry after the snapshot.
     *
     * @throws StorageException      if it is not the next one or cannot be read
     * @throws IllegalStateException if it breaks an invariant of the core
     */
    public Outcome apply(long sequence, ByteBuffer payload) throws StorageException {
        if (sequence != core.sequence() + 1) {
            throw apart("the log begins with entry " + sequence + ", the store ends with entry " + snapshotSequence);
        }
        Entry entry = read(sequence, payload);
        if (sequence == snapshotSequence + 1) {
            requireSameBackup(entry);
        }
        return core.step(entry);
    }

    /**
     * The log of a restored directory lacks the entry of the snapshot. Its first entry identifies the backup instead: it repeats the engine
     * time of the snapshot and raises the boot number by a fixed amount.
     */
    private void requireSameBackup(Entry first) throws StorageException {
        if (first.commands().size() == 1 && first.commands().getFirst() instanceof Command.Boot boot) {
            long increase = boot.bootNumber() - core.bootNumber();
            boolean isRestore = boot.bootNumber() >= BOOTS_SKIPPED && increase != 1;
            if (isRestore && (increase != BOOTS_SKIPPED || first.nowMillis() != core.nowMillis())) {
                throw apart("the log and the store come from different backups of entry " + snapshotSequence);
            }
        }
    }

    /**
     * Checks that the snapshot was taken after this entry. After a restore, two histories use the same sequence numbers.
     *
     * @param payload the entry of the log that has the sequence of the snapshot
     */
    public void requireSameHistory(ByteBuffer payload) throws StorageException {
        Entry entry = read(snapshotSequence, payload);
        if (entry.nowMillis() != core.nowMillis() || entry.wallMillis() != core.wallMillis()) {
            throw apart("the log and the store have different versions of entry " + snapshotSequence);
        }
    }

    private Entry read(long sequence, ByteBuffer payload) throws StorageException {
        try {
            return reader.read(sequence, payload);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException(Kind.DAMAGED, "log entry " + sequence + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Checks that everything has been applied.
     *
     * @param last of the log
     */
    public void end(long last) throws StorageException {
        if (last != core.sequence()) {
            throw apart("the log ends with entry " + last + ", the store with entry " + snapshotSequence);
        }
    }

    private static StorageException apart(String what) {
        return new StorageException(Kind.DAMAGED,
                what + ": they do not belong together, or files of one of them are missing");
    }

    /** Keeps the payloads of an applied entry, and archives the transactions that it has finished. */
    static void retain(Outcome stepped, PayloadStore bodies, Store store) throws StorageException {
        stepped.kept().forEach(bodies::keep);
        Outcome outcome = stepped.with(PayloadsAtEnd.added(stepped.finished(), bodies::payload));
        for (Finished finished : outcome.finished()) {
            bodies.drop(finished.transaction().gid());
        }
        if (!outcome.finished().isEmpty()) {
            store.archive(outcome.finished());
        }
    }
}
