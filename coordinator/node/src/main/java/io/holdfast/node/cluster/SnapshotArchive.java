package io.holdfast.node.cluster;

import io.holdfast.files.DurableFiles;
import io.holdfast.raft.Mark;
import io.holdfast.raft.Members;
import io.holdfast.raft.SnapshotPosition;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The transfer format of a snapshot: its position in the log, then file after file, then a checksum of everything. An incomplete or changed
 * archive is refused.
 */
final class SnapshotArchive {

    private static final int MAGIC = 0x48_46_43_33;
    /** Names of files in the store; none leads out of its directory. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*");
    private static final int MOST_NAME_CHARS = 1_000;
    private static final int MOST_FILES = 1_000_000;
    private static final int CHUNK_BYTES = 1 << 20;

    private SnapshotArchive() {
    }

    /** Writes the archive; does not close {@code to}. */
    static void write(OfferedSnapshot offered, OutputStream to) throws IOException {
        CheckedOutputStream summed = new CheckedOutputStream(to, new CRC32C());
        DataOutputStream out = new DataOutputStream(summed);
        List<Path> files;
        try (Stream<Path> all = Files.walk(offered.store())) {
            files = all.filter(Files::isRegularFile).map(offered.store()::relativize).sorted().toList();
        }
        out.writeInt(MAGIC);
        out.writeLong(offered.snapshot().sequence());
        out.writeLong(offered.snapshot().term());
        out.writeLong(offered.snapshot().index());
        out.writeUTF(offered.snapshot().members().text());
        writeMark(offered.mark(), out);
        out.writeInt(files.size());
        byte[] chunk = new byte[CHUNK_BYTES];
        for (Path file : files) {
            Path from = offered.store().resolve(file);
            long bytes = Files.size(from);
            out.writeUTF(file.toString());
            out.writeLong(bytes);
            try (InputStream in = Files.newInputStream(from)) {
                copy(in, out, bytes, chunk);
            }
        }
        out.writeLong(summed.getChecksum().getValue());
        out.flush();
    }

    private static void writeMark(@Nullable Mark mark, DataOutputStream out) throws IOException {
        out.writeBoolean(mark != null);
        if (mark != null) {
            out.writeLong(mark.term());
            out.writeLong(mark.index());
            out.writeUTF(mark.leader());
            out.writeLong(mark.sequence());
            out.writeUTF(mark.members().text());
        }
    }

    private static ReceivedSnapshot readSnapshot(DataInputStream in) throws IOException {
        try {
            return new ReceivedSnapshot(
                    new SnapshotPosition(in.readLong(), in.readLong(), in.readLong(), Members.parse(in.readUTF())),
                    readMark(in));
        } catch (IllegalArgumentException e) {
            throw new IOException("the snapshot is damaged: " + e.getMessage(), e);
        }
    }

    private static @Nullable Mark readMark(DataInputStream in) throws IOException {
        return in.readBoolean()
                ? new Mark(in.readLong(), in.readLong(), in.readUTF(), in.readLong(), Members.parse(in.readUTF()))
                : null;
    }

    private static void copy(InputStream from, OutputStream to, long bytes, byte[] chunk) throws IOException {
        for (long left = bytes; left > 0;) {
            int read = from.read(chunk, 0, (int) Math.min(left, chunk.length));
            if (read < 0) {
                throw new IOException("the snapshot is truncated: " + left + " bytes of a file are missing");
            }
            to.write(chunk, 0, read);
            left -= read;
        }
    }

    /**
     * Reads the archive into an empty directory and makes it durable, except for the name of the directory.
     *
     * @param keepFreeBytes space that stays free on the disk
     * @throws IOException if the archive is damaged, incomplete or too large
     */
    static ReceivedSnapshot read(InputStream from, Path directory, long keepFreeBytes) throws IOException {
        CheckedInputStream summed = new CheckedInputStream(from, new CRC32C());
        DataInputStream in = new DataInputStream(summed);
        if (in.readInt() != MAGIC) {
            throw new IOException("the data is not a snapshot");
        }
        ReceivedSnapshot snapshot = readSnapshot(in);
        int files = in.readInt();
        if (files < 1 || files > MOST_FILES) {
            throw new IOException("the snapshot is damaged: invalid file count " + files);
        }
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int i = 0; i < files; i++) {
            readFile(in, directory, keepFreeBytes, chunk);
        }
        long expected = summed.getChecksum().getValue();
        if (in.readLong() != expected) {
            throw new IOException("the snapshot checksum does not match");
        }
        DurableFiles.syncDirectories(directory);
        return snapshot;
    }

    private static void readFile(DataInputStream in, Path directory, long keepFreeBytes, byte[] chunk)
            throws IOException {
        String name = in.readUTF();
        long bytes = in.readLong();
        if (name.length() > MOST_NAME_CHARS || !NAME.matcher(name).matches() || bytes < 0) {
            throw new IOException("the snapshot is damaged: invalid file " + name + " of " + bytes + " bytes");
        }
        Path file = directory.resolve(name);
        if (directory.toFile().getUsableSpace() - bytes < keepFreeBytes) {
            throw new IOException(
                    "not enough disk space for the snapshot: " + name + " requires " + bytes + " bytes, but "
                            + directory + " has " + directory.toFile().getUsableSpace() + " available, of which "
                            + keepFreeBytes + " are reserved for the server");
        }
        Files.createDirectories(file.resolveSibling("."));
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            copy(in, Channels.newOutputStream(out), bytes, chunk);
            out.force(true);
        }
    }
}
