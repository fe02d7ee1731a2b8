package io.holdfast.node.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Reads and copies files, computes their SHA-256, and makes the copies durable. */
final class SummedFiles {

    /** Syncs after so many bytes: a large write that waits for the disk would delay the log, whose writes use the same disk. */
    private static final int CHUNK_BYTES = 4 << 20;

    private SummedFiles() {
    }

    /** Called before each piece is read; may stop the work by throwing. */
    interface Steps {
        void next(long bytes) throws BackupException;
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** The SHA-256 of a file, in hexadecimal digits. */
    static String sum(Path file, Steps steps) throws IOException, BackupException {
        MessageDigest digest = sha256();
        ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
            while (fill(in, buffer, steps)) {
                digest.update(buffer);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Copies a file to a new path and syncs its content, but not its directory entry. Returns the SHA-256 of the copied bytes. */
    static String copy(Path from, Path to, Steps steps) throws IOException, BackupException {
        MessageDigest digest = sha256();
        ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
        try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ);
                FileChannel out = FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (fill(in, buffer, steps)) {
                digest.update(buffer.duplicate());
                while (buffer.hasRemaining()) {
                    out.write(buffer);
                }
                out.force(true);
            }
            out.force(true);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static boolean fill(FileChannel in, ByteBuffer buffer, Steps steps) throws IOException, BackupException {
        buffer.clear();
        while (buffer.hasRemaining() && in.read(buffer) >= 0) {
            // The buffer counts the bytes.
        }
        buffer.flip();
        steps.next(buffer.remaining());
        return buffer.hasRemaining();
    }

    /** All files below a directory, as paths relative to it, sorted. */
    static List<Path> below(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).map(directory::relativize).sorted().toList();
        }
    }
}
