package io.holdfast.store;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file {@code STORE}: one line of text that describes the files beside it. It is written before anything else
 * exists and after each snapshot, so that a directory that has lost files or has gone back to an earlier snapshot is
 * detected.
 *
 * @param storeId  random id of the store, which its database contains too
 * @param snapshot a sequence that the last snapshot has reached; {@link #CREATING} while the database is being created
 */
record StoreFile(long storeId, long snapshot) {

    static final String NAME = "STORE";
    static final int FORMAT = 1;
    static final long CREATING = -1;

    private static final Pattern LINE = Pattern
            .compile(
                    "holdfast-store format=(\\d{1,9}) (?:(id=([0-9a-f]{16}) cut=(-1|\\d{1,18})) crc32c=([0-9a-f]{8})|.*)\n",
                    Pattern.DOTALL);
    /**
     * The same line from machines whose language has other digits: {@code %d} wrote those, and ISO 8859-1 replaced each
     * by a question mark. Hexadecimal numbers were not affected.
     */
    private static final Pattern LINE_WITHOUT_DIGITS = Pattern.compile(
            "holdfast-store format=\\? (id=([0-9a-f]{16}) cut=(-?)(\\?{1,18})) crc32c=([0-9a-f]{8})\n");
    private static final long MAX_BYTES = 4096;

    /** Whether there is such a file. */
    static boolean existsIn(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    static StoreFile read(Path directory, StoreErrors errors) throws StorageException {
        Path file = directory.resolve(NAME);
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw errors.damaged(file + " is too large");
            }
            return parse(Files.readString(file, StandardCharsets.ISO_8859_1), file, errors);
        } catch (IOException e) {
            throw errors.failed("read " + file, e);
        }
    }

    private static StoreFile parse(String text, Path file, StoreErrors errors) throws StorageException {
        Matcher lost = LINE_WITHOUT_DIGITS.matcher(text);
        if (lost.matches() && hexCrc32c(lost.group(1)).equals(lost.group(5))) {
            return new StoreFile(Long.parseUnsignedLong(lost.group(2), 16),
                    lost.group(3).isEmpty() ? leastWithDigits(lost.group(4).length()) : CREATING);
        }
        Matcher line = LINE.matcher(text);
        if (!line.matches()) {
            throw errors.damaged(file + " is not a valid store file");
        }
        if (Integer.parseInt(line.group(1)) != FORMAT) {
            throw new StorageException(Kind.DAMAGED,
                    file + " has format " + line.group(1) + ", but this version supports format " + FORMAT
                            + ": the store was written by a newer version, or the file is damaged");
        }
        if (line.group(2) == null
                || !hexCrc32c(line.group(2)).equals(line.group(5))) {
            throw errors.damaged(file + " has an invalid checksum");
        }
        return new StoreFile(Long.parseUnsignedLong(line.group(3), 16), Long.parseLong(line.group(4)));
    }

    /** Replaces the file, durably. */
    void write(Path directory) throws IOException {
        String content = "id=" + HexFormat.of().toHexDigits(storeId) + " cut=" + snapshot;
        String line = "holdfast-store format=" + FORMAT + " " + content + " crc32c=" + hexCrc32c(content) + "\n";
        DurableFiles.replace(directory.resolve(NAME), line.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Whether the store writes a file with this name before the database exists. */
    static boolean isOwn(String name) {
        return name.equals(NAME) || name.equals(NAME + DurableFiles.NEXT) || name.equals(DirectoryLock.FILE);
    }

    /** The lowest sequence with this number of digits. */
    private static long leastWithDigits(int digits) {
        long least = 1;
        for (int i = 1; i < digits; i++) {
            least *= 10;
        }
        return digits == 1 ? 0 : least;
    }

    private static String hexCrc32c(String content) {
        CRC32C crc = new CRC32C();
        crc.update(content.getBytes(StandardCharsets.ISO_8859_1));
        return HexFormat.of().toHexDigits(crc.getValue(), 8);
    }
}
