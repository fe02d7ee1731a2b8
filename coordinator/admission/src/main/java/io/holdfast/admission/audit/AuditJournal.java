package io.holdfast.admission.audit;

import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The files of the audit log: a sequence of lines in segments, each named by the position of its first byte, and the position up to which
 * the lines have been delivered. One thread appends, and another one delivers.
 */
final class AuditJournal {

    /** Small enough to be read at once. */
    static final int SEGMENT_BYTES = 1 << 20;
    private static final String POSITION = "%019d";
    private static final String SUFFIX = ".jsonl";
    static final String SEGMENTS = "[0-9]".repeat(19) + SUFFIX;
    static final String DELIVERED = "delivered";

    private final Path directory;
    private final Path deliveredFile;
    private final NavigableSet<Long> segments = new ConcurrentSkipListSet<>();
    private volatile long end;
    private volatile long delivered;

    /** Complete lines, and the position after them. */
    record Lines(String text, long end) {}

    /** Writes nothing, so that a server also starts on a full disk. */
    AuditJournal(Path directory) throws IOException {
        this.directory = directory;
        this.deliveredFile = directory.resolve(DELIVERED);
        if (Files.exists(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, SEGMENTS)) {
                files.forEach(file -> segments.add(Long.valueOf(file.getFileName().toString().replace(SUFFIX, ""))));
            }
        }
        if (!segments.isEmpty()) {
            byte[] last = read(segments.last());
            end = segments.last() + completeLength(last, last.length);
            String saved = Files.exists(deliveredFile)
                    ? Files.readString(deliveredFile, StandardCharsets.ISO_8859_1)
                    : "";
            delivered = Math.clamp(saved.matches("0\\d{18}") ? Long.parseLong(saved) : 0, segments.first(), end);
        }
    }

    long undeliveredBytes() {
        return end - delivered;
    }

    /** @param sync whether the lines must also survive a crash of the machine */
    void append(byte[] lines, boolean sync) throws IOException {
        boolean continues = !segments.isEmpty() && end - segments.last() < SEGMENT_BYTES
                && file(segments.last()).toFile().length() >= Math.max(1, end - segments.last());
        long segment = continues ? segments.last() : end;
        DurableFiles.createDirectories(directory);
        try (FileChannel channel = FileChannel.open(file(segment), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            // Removes what a crash or a failed write has left.
            channel.truncate(end - segment).position(end - segment);
            for (ByteBuffer left = ByteBuffer.wrap(lines); left.hasRemaining();) {
                channel.write(left);
            }
            if (sync) {
                channel.force(false);
            }
        }
        if (!continues) {
            DurableFiles.syncDirectory(directory);
            segments.add(segment);
        }
        end += lines.length;
    }

    /** Deletes the oldest segments, as far as they are delivered, until at most so many bytes remain. */
    void trim(long maxBytes) throws IOException {
        while (segments.size() > 1 && end - segments.first() > maxBytes
                && Objects.requireNonNull(segments.higher(segments.first())) <= delivered) {
            Files.deleteIfExists(file(segments.first()));
            segments.pollFirst();
        }
    }

    /** The next lines to deliver, from one segment. There must be undelivered bytes. */
    Lines undelivered() throws IOException {
        long known = end;
        long segment = Objects.requireNonNull(segments.floor(delivered));
        long until = Math.min(known, Objects.requireNonNullElse(segments.higher(segment), known));
        byte[] content = read(segment);
        int to = completeLength(content, (int) Math.min(content.length, until - segment));
        int from = (int) Math.min(to, delivered - segment);
        return new Lines(new String(Arrays.copyOfRange(content, from, to), StandardCharsets.UTF_8), until);
    }

    /** The position is not synced: losing it only repeats lines. */
    void markDelivered(Lines lines) throws IOException {
        delivered = lines.end();
        Files.writeString(deliveredFile, String.format(Locale.ROOT, POSITION, lines.end()), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    private byte[] read(long segment) throws IOException {
        try {
            return Files.readAllBytes(file(segment));
        } catch (NoSuchFileException deletedByAnOperator) {
            return new byte[0];
        }
    }

    private static int completeLength(byte[] content, int limit) {
        int length = limit;
        while (length > 0 && content[length - 1] != '\n') {
            length--;
        }
        return length;
    }

    private Path file(long segment) {
        return directory.resolve(String.format(Locale.ROOT, POSITION, segment) + SUFFIX);
    }
}
