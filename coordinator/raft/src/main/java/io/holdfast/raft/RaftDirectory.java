package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.group.GroupId;
import io.holdfast.files.DurableFiles;
import io.holdfast.files.InUseException;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The files of one node's part of the log. One process at a time locks them. */
final class RaftDirectory implements AutoCloseable {

    private static final String ADVICE = ". Nothing was changed. Keep a copy of the directory; the node must rejoin the cluster with an"
            + " empty data directory";

    private static final String VOTE = "raft-meta";
    private static final String MEMBERS = "raft-meta.conf";
    private static final Set<String> OWN = Set.of("lock", "cut", "cut" + DurableFiles.NEXT, "removed", "ratis",
            "group", "group" + DurableFiles.NEXT);

    private final Path root;
    private final ProcessLock lock;
    private volatile GroupId group = GroupId.NONE;

    private RaftDirectory(Path root, ProcessLock lock) {
        this.root = root;
        this.lock = lock;
    }

    /** Creates the directory if it does not exist, and locks it. */
    static RaftDirectory open(RaftSettings settings) throws StorageException {
        return open(settings.directory(), new GroupId(settings.group()));
    }

    /** @param future the group of a log that has not begun */
    static RaftDirectory open(Path root, GroupId future) throws StorageException {
        try {
            Files.createDirectories(root);
            RaftDirectory opened = new RaftDirectory(root, ProcessLock.take(root.resolve("lock")));
            opened.findGroup(future);
            return opened;
        } catch (InUseException e) {
            throw new StorageException(Kind.LOCKED, "the raft log in " + root + " is in use by " + e.owner()
                    + "; stop that process or use another directory");
        } catch (IOException e) {
            throw failed(root, "cannot open the directory", e);
        }
    }

    /** The log names its group. A log without that file was begun before groups had ids. */
    private void findGroup(GroupId future) throws StorageException {
        boolean found = false;
        try {
            GroupId written = new GroupFile(this).read();
            if (written != null) {
                group = written;
            } else if (!Files.exists(current())) {
                group = future;
            }
            found = true;
        } finally {
            if (!found) {
                close();
            }
        }
    }

    /** The group of this log, or its future group if it has not begun. Thread-safe. */
    GroupId group() {
        return group;
    }

    /** Records the group of this log. Durable on return. */
    synchronized void writeGroup(GroupId of) throws StorageException {
        new GroupFile(this).write(of);
        group = of;
    }

    /** A new log names its group from the beginning. */
    synchronized void keepGroup() throws StorageException {
        if (new GroupFile(this).read() == null) {
            writeGroup(group);
        }
    }

    Path root() {
        return root;
    }

    /** The file with the position of the last snapshot. */
    Path snapshotFile() {
        return root.resolve("cut");
    }

    /** The directory that belongs to Ratis. */
    Path ratisRoot() {
        return root.resolve("ratis");
    }

    /** Where Ratis keeps the log of the group, its term and its vote. */
    Path current() {
        return ratisRoot().resolve(group.raftId().toString()).resolve("current");
    }

    /** Whether Ratis has run here: then there is a term and a vote. */
    boolean hasVote() {
        return Files.exists(current().resolve(VOTE));
    }

    /** Begins as a node that has voted, in the format of Ratis. Durable on return. */
    void writeVote(long term, String votedFor) throws StorageException {
        String text = "term=" + term + "\nvotedFor=" + votedFor + "\n";
        try {
            Files.createDirectories(current());
            DurableFiles.replace(current().resolve(VOTE), text.getBytes(StandardCharsets.ISO_8859_1));
            DurableFiles.syncDirectory(current().resolve(".."));
            DurableFiles.syncDirectory(ratisRoot());
            DurableFiles.syncDirectory(root);
        } catch (IOException e) {
            throw failed("cannot write the vote", e);
        }
    }

    /**
     * Writes the members where Ratis looks before it reads its log. If Ratis itself cannot write this file, it
     * continues without an error, and would trust an old one once the entry is purged.
     */
    void writeMembers(Members members) throws StorageException {
        Path file = current().resolve(MEMBERS);
        try {
            if (members.index() < 0) {
                Files.deleteIfExists(file);
                return;
            }
            Files.createDirectories(current());
            DurableFiles.replace(file, members.entry().toByteArray());
        } catch (IOException e) {
            throw failed("cannot write the cluster membership", e);
        }
    }

    /** Marks this as the log of a node that was removed from its group. Durable on return. */
    void markRemoved() throws IOException {
        Path file = removedFile();
        if (!Files.exists(file)) {
            Files.createFile(file);
            DurableFiles.syncDirectory(root);
        }
    }

    /** @throws StorageException if the node was removed from its group */
    void requireNotRemoved(String node) throws StorageException {
        if (Files.exists(removedFile())) {
            throw removed(node);
        }
    }

    private Path removedFile() {
        return root.resolve("removed");
    }

    StorageException removed(String node) {
        return new StorageException(Kind.FAILED,
                "node " + node + " was removed from its cluster. To rejoin, start it with an empty data directory"
                        + " and add it again");
    }

    /** Whether there are any files of Ratis. */
    boolean hasAnything() throws StorageException {
        if (!Files.isDirectory(ratisRoot())) {
            return false;
        }
        try (Stream<Path> files = Files.walk(ratisRoot())) {
            return files.anyMatch(Files::isRegularFile);
        } catch (IOException e) {
            throw failed("cannot list the directory", e);
        }
    }

    /** A directory with another log, for example of a single server, does not count as empty. */
    void requireNothingElse() throws StorageException {
        try (Stream<Path> files = Files.list(root)) {
            Optional<String> other = files.map(file -> file.getFileName().toString())
                    .filter(name -> !OWN.contains(name))
                    .sorted().findFirst();
            if (other.isPresent()) {
                throw new StorageException(Kind.DAMAGED, "the directory " + root + " contains " + other.get()
                        + ", which is not part of a cluster log. Nothing was changed. A new cluster requires empty"
                        + " data directories or a backup restored with --cluster: see docs/operations/cluster.md");
            }
        } catch (IOException e) {
            throw failed("cannot list the directory", e);
        }
    }

    StorageException damaged(String what) {
        return new StorageException(Kind.DAMAGED, "the raft log in " + root + " is damaged: " + what + ADVICE);
    }

    StorageException damaged(Path file, long offset, String what) {
        return new StorageException(Kind.DAMAGED,
                "raft log file " + file + " is damaged at offset " + offset + ": " + what + ADVICE);
    }

    StorageException failed(String what, Throwable cause) {
        return failed(root, what, cause);
    }

    private static StorageException failed(Path root, String what, Throwable cause) {
        return new StorageException(Kind.FAILED, "the raft log in " + root + " has failed: " + what + ": " + cause,
                cause);
    }

    @Override
    public void close() throws StorageException {
        try {
            lock.close();
        } catch (IOException e) {
            throw failed("cannot release the lock", e);
        }
    }
}
