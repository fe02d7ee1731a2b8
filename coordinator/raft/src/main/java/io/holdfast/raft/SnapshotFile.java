package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.files.DurableFiles;
import io.holdfast.files.SummedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file that records through which entry a node has released its log, and to which node the log belongs. It is
 * replaced as a whole, so its content is either the old or the new one.
 */
final class SnapshotFile {

    /** The origin of a snapshot, which determines what the log has to contain. */
    enum Origin {
        /** This node has released its own entries: the log still contains the last of them. */
        RELEASED,
        /** The snapshot came from another node: the log may end before it. */
        ACCEPTED
    }

    /**
     * The content of the file.
     *
     * @param node id of the peer whose log it is
     */
    record Content(SnapshotPosition snapshot, Origin origin, String node) {}

    /** Stored in every log, so it keeps the old word for a snapshot. */
    private static final String FORMAT = "holdfast raft cut 2";
    private static final Pattern TEXT = Pattern.compile(
            FORMAT
                    + "\norigin=(\\w+)\nnode=(\\S+)\nsequence=(\\d{1,18})\nterm=(\\d{1,18})\nindex=(-?\\d{1,18})\nmembers=(.+)\n");
    private static final int MAX_BYTES = 1_024 + Members.MAX_CHARS;

    private final RaftDirectory directory;

    SnapshotFile(RaftDirectory directory) {
        this.directory = directory;
    }

    /** The content of the file; null if it was never written. */
    @Nullable
    Content read() throws StorageException {
        Path file = directory.snapshotFile();
        if (!Files.exists(file)) {
            return null;
        }
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw directory.damaged(file, MAX_BYTES, "the file is too large");
            }
            return parse(file, Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw directory.failed(file + " cannot be read", e);
        }
    }

    private Content parse(Path file, String content) throws StorageException {
        String text = SummedText.text(content);
        Matcher matcher = TEXT.matcher(text == null ? "" : text);
        if (!matcher.matches()) {
            throw directory.damaged(file, 0, "its checksum or format is invalid");
        }
        try {
            SnapshotPosition snapshot = new SnapshotPosition(Long.parseLong(matcher.group(3)),
                    Long.parseLong(matcher.group(4)),
                    Long.parseLong(matcher.group(5)), Members.parse(matcher.group(6)));
            return new Content(snapshot, Origin.valueOf(matcher.group(1)), matcher.group(2));
        } catch (IllegalArgumentException e) {
            throw directory.damaged(file, 0, String.valueOf(e.getMessage()));
        }
    }

    /** Durable on return. */
    void write(Content content) throws StorageException {
        SnapshotPosition snapshot = content.snapshot();
        String text = FORMAT + "\norigin=" + content.origin() + "\nnode=" + content.node() + "\nsequence="
                + snapshot.sequence() + "\nterm=" + snapshot.term() + "\nindex=" + snapshot.index() + "\nmembers="
                + snapshot.members().text() + "\n";
        Path file = directory.snapshotFile();
        try {
            DurableFiles.replace(file, SummedText.bytes(text));
        } catch (IOException e) {
            throw directory.failed(file + " cannot be written", e);
        }
    }
}
