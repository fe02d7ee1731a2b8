package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.group.GroupId;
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
 * The file that names the group of a log. It is replaced as a whole. The log of a group without an id has no such file.
 */
final class GroupFile {

    private static final Pattern TEXT = Pattern
            .compile("holdfast raft group 1\ngroup=([0-9a-f-]{36})\n");
    private static final int MAX_BYTES = 1_024;

    private final RaftDirectory directory;
    private final Path file;

    GroupFile(RaftDirectory directory) {
        this.directory = directory;
        this.file = directory.root().resolve("group");
    }

    /** The content of the file; null if it was never written. */
    @Nullable
    GroupId read() throws StorageException {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            String text = Files.size(file) > MAX_BYTES
                    ? null
                    : SummedText.text(Files.readString(file, StandardCharsets.ISO_8859_1));
            Matcher matcher = TEXT.matcher(text == null ? "" : text);
            if (!matcher.matches()) {
                throw directory.damaged(file, 0, "its checksum or format is invalid");
            }
            return GroupId.parse(matcher.group(1));
        } catch (IllegalArgumentException e) {
            throw directory.damaged(file, 0, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw directory.failed(file + " cannot be read", e);
        }
    }

    /** Durable on return. */
    void write(GroupId group) throws StorageException {
        String text = "holdfast raft group 1\ngroup=" + group.value() + "\n";
        try {
            DurableFiles.replace(file, SummedText.bytes(text));
        } catch (IOException e) {
            throw directory.failed(file + " cannot be written", e);
        }
    }
}
