package io.holdfast.node.seata;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/**
 * Refuses a copied data directory, which may be outdated but would bypass the {@link RestoreGuard}. An empty marker file is named after its own
 * inode and creation time, which a copy does not keep.
 */
public final class CopyGuard {

    private static final String PREFIX = "seata-origin-";

    private CopyGuard() {
    }

    /** @throws IllegalStateException if the directory was copied after an earlier call */
    public static void requireOriginal(Path data) {
        try (Stream<Path> files = Files.list(data)) {
            List<Path> markers = files.filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX)).toList();
            for (Path marker : markers) {
                if (!marker.equals(expectedPath(marker))) {
                    throw new IllegalStateException(
                            data + " is a copy, so it may lack decisions and row locks of Seata's"
                                    + " clients. If the original has not run since it was copied, delete " + marker
                                    + ". Otherwise see \"Seata clients\" in docs/operations/backup.md");
                }
            }
            if (markers.isEmpty()) {
                Path created = Files.createTempFile(data, "marker", ".tmp");
                Files.move(created, expectedPath(created), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check whether " + data + " is a copy: " + e, e);
        }
    }

    /** It omits the device number, which can change with each mount. */
    private static Path expectedPath(Path marker) throws IOException {
        boolean hasInodes = marker.getFileSystem().supportedFileAttributeViews().contains("unix");
        return marker.resolveSibling(PREFIX + (hasInodes ? Files.getAttribute(marker, "unix:ino") : "0") + "-"
                + Files.readAttributes(marker, BasicFileAttributes.class).creationTime().toMillis());
    }
}
