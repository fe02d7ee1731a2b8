package io.holdfast.node.cluster;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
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
 * The file in the data directory that names the backup with which its node founds a group. While it has its first name, the node has taken
 * part in nothing. Before the log runs for the first time the file gets its second name, and from then on only records the origin of the
 * group. For one thread.
 */
public final class FoundationFile {

    private static final Pattern TEXT = Pattern.compile(
            "holdfast foundation 1\nbackup=([0-9a-f]{64})\ncut=(\\d{1,18})\n");
    private static final int MOST_BYTES = 1_024;

    private final Path unused;
    private final Path used;

    /** @param root directory of the server */
    public FoundationFile(Path root) {
        unused = root.resolve("foundation");
        used = root.resolve("foundation.used");
    }

    /** Durable on return. */
    public void write(Foundation foundation) throws StorageException {
        String text = "holdfast foundation 1\nbackup=" + foundation.backup() + "\ncut=" + foundation.snapshot() + "\n";
        try {
            DurableFiles.replace(unused, SummedText.bytes(text));
        } catch (IOException e) {
            throw failed(unused, e);
        }
    }

    /**
     * The backup with which this node can found a group; null for none.
     *
     * @throws StorageException if the file is damaged
     */
    public @Nullable Foundation unused() throws StorageException {
        return read(unused);
    }

    /**
     * The backup with which this node has founded its group; null if there was none, or the node joined later.
     *
     * @throws StorageException if the file is damaged
     */
    public @Nullable Foundation used() throws StorageException {
        return read(used);
    }

    /** Renames the file, if there is one: from now on the log of this node does not need it. Durable on return. */
    public void retire() throws StorageException {
        try {
            if (Files.exists(unused)) {
                DurableFiles.move(unused, used);
            }
        } catch (IOException e) {
            throw failed(unused, e);
        }
    }

    private static @Nullable Foundation read(Path file) throws StorageException {
        try {
            if (!Files.exists(file)) {
                return null;
            }
            String text = Files.size(file) > MOST_BYTES
                    ? null
                    : SummedText.text(Files.readString(file, StandardCharsets.ISO_8859_1));
            Matcher matcher = TEXT.matcher(text == null ? "" : text);
            if (!matcher.matches()) {
                throw new StorageException(Kind.DAMAGED,
                        "the file " + file + " is damaged: its content does not match its checksum."
                                + " Nothing was changed. Empty the directory and restore the backup again");
            }
            return new Foundation(matcher.group(1), Long.parseLong(matcher.group(2)));
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    private static StorageException failed(Path file, IOException cause) {
        return new StorageException(Kind.FAILED, file + " cannot be read or written: " + cause, cause);
    }
}
