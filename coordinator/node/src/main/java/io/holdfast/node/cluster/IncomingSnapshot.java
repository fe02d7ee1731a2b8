package io.holdfast.node.cluster;

import io.holdfast.files.DurableFiles;
import io.holdfast.raft.Mark;
import io.holdfast.raft.Members;
import io.holdfast.raft.SnapshotPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the store of this node by the snapshot of another node. Each step is durable before the next, so that a process that dies in
 * between continues after its restart: {@link #receive}, then {@link #isAccepted} until {@link #done}.
 * <p>
 * For one thread. The store may be in use during {@link #receive}, but not during the other steps.
 */
public final class IncomingSnapshot {

    /** One line for the snapshot and one for its members; then the same for the mark, if there is one. */
    private static final Pattern NOTE = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (-?\\d{1,18})\n(.+)\n"
            + "((\\d{1,18}) (\\d{1,18}) (\\S+) (\\d{1,18})\n(.+)\n)?");

    private final Path root;
    private final Path store;
    private final Path incoming;
    private final Path replaced;
    private final Path marker;

    /**
     * @param root  directory of the server
     * @param store directory of its store, right below
     */
    public IncomingSnapshot(Path root, Path store) {
        this.root = root;
        this.store = store;
        this.incoming = root.resolve("store.incoming");
        this.replaced = root.resolve("store.replaced");
        this.marker = root.resolve("store.incoming.cut");
    }

    /**
     * Receives a snapshot into a directory beside the store.
     *
     * @param keepFreeBytes space that stays free on the disk
     * @throws IOException if it is damaged, incomplete or too large; the store is unchanged
     */
    public ReceivedSnapshot receive(InputStream from, long keepFreeBytes) throws IOException {
        DurableFiles.deleteAll(incoming);
        Files.createDirectories(incoming);
        ReceivedSnapshot snapshot = SnapshotArchive.read(from, incoming, keepFreeBytes);
        DurableFiles.syncDirectory(root);
        return snapshot;
    }

    /** Commits to the received snapshot: from now on it will replace the store, also after a crash. */
    public void accept(ReceivedSnapshot received) throws IOException {
        DurableFiles.replace(marker, text(received).getBytes(StandardCharsets.US_ASCII));
    }

    private static String text(ReceivedSnapshot received) {
        SnapshotPosition snapshot = received.snapshot();
        Mark mark = received.mark();
        return snapshot.sequence() + " " + snapshot.term() + " " + snapshot.index() + "\n" + snapshot.members().text()
                + "\n"
                + (mark == null
                        ? ""
                        : mark.term() + " " + mark.index() + " " + mark.leader() + " " + mark.sequence() + "\n"
                                + mark.members().text() + "\n");
    }

    private static ReceivedSnapshot parse(String text) throws IOException {
        Matcher note = NOTE.matcher(text);
        if (!note.matches()) {
            throw new IOException("the marker file of an accepted snapshot is damaged: " + text.strip());
        }
        SnapshotPosition snapshot = new SnapshotPosition(Long.parseLong(note.group(1)), Long.parseLong(note.group(2)),
                Long.parseLong(note.group(3)),
                Members.parse(note.group(4)));
        return new ReceivedSnapshot(snapshot, note.group(5) == null
                ? null
                : new Mark(Long.parseLong(note.group(6)), Long.parseLong(note.group(7)), note.group(8),
                        Long.parseLong(note.group(9)), Members.parse(note.group(10))));
    }

    /** Whether a snapshot was accepted and its steps are not finished. */
    public boolean isAccepted() {
        return Files.exists(marker);
    }

    /** Whether a node without a log can begin with the accepted snapshot. */
    public boolean canBegin() throws IOException {
        return parse(Files.readString(marker)).mark() != null && (Files.exists(incoming) || Files.exists(store));
    }

    /** Deletes the accepted snapshot. */
    public void abandon() throws IOException {
        Files.deleteIfExists(marker);
        DurableFiles.syncDirectory(root);
    }

    /** Replaces the store by the accepted snapshot and returns it. Then the log has to be informed, and {@link #done} called. */
    public ReceivedSnapshot replaceStore() throws IOException {
        ReceivedSnapshot snapshot = parse(Files.readString(marker));
        if (Files.exists(incoming)) {
            if (Files.exists(store)) {
                DurableFiles.deleteAll(replaced);
                DurableFiles.move(store, replaced);
            }
            DurableFiles.move(incoming, store);
        }
        return snapshot;
    }

    /** Finishes: store and log both have the snapshot. */
    public void done() throws IOException {
        Files.deleteIfExists(marker);
        DurableFiles.syncDirectory(root);
        deleteRemains();
    }

    /** Deletes files that were never accepted, or are no longer needed. */
    public void deleteRemains() throws IOException {
        if (!isAccepted()) {
            DurableFiles.deleteAll(incoming);
            DurableFiles.deleteAll(replaced);
        }
    }
}
