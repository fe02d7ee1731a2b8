package io.holdfast.node.cluster;

/**
 * The backup whose store the founders of a group begin with. Two are equal only if the backups are identical, byte by byte.
 *
 * @param backup   SHA-256 of the manifest of the backup, which contains the checksums of its files, in hexadecimal digits
 * @param snapshot the last log entry in the restored store, which depends on the release that has restored it
 */
public record Foundation(String backup, long snapshot) {

    private static final int SHOWN_DIGITS = 12;

    /** @throws IllegalArgumentException if no backup can have these values */
    public Foundation {
        if (!backup.matches("[0-9a-f]{64}") || snapshot < 1) {
            throw new IllegalArgumentException("invalid bootstrap backup: backup=" + backup + " cut=" + snapshot);
        }
    }

    /** A short form for messages: enough digits to tell backups apart. */
    @Override
    public String toString() {
        return "backup " + backup.substring(0, SHOWN_DIGITS) + " of entry " + snapshot;
    }
}
