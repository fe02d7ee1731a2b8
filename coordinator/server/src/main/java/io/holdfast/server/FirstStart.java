package io.holdfast.server;

import io.holdfast.server.data.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a new server from a server that has lost its store, or whose disk is not mounted: all of them find an empty directory. The
 * operator allows an empty store by a file in that directory. The file is on the disk of the store, so a server without this disk does not
 * see it.
 */
final class FirstStart {

    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final String ON_PURPOSE = "begin-new-store";

    private final Path data;
    private final boolean isNew;

    /** @param data directory of a server that does not run yet */
    FirstStart(Path data) {
        this.data = data.toAbsolutePath().normalize();
        DataDirectory directory = new DataDirectory(data);
        this.isNew = !Files.exists(directory.log()) && !Files.exists(directory.store());
    }

    /** Whether a store exists, or the operator allows a new one. */
    boolean isAllowed() {
        return !isNew || Files.exists(data.resolve(ON_PURPOSE));
    }

    /** Why the server refuses to start, and what the operator can do. */
    String refusal() {
        return "there is no store in " + data
                + ", but store.mustExist is set: check that the disk is mounted and the path is correct. To create an"
                + " empty store, create the file " + data.resolve(ON_PURPOSE) + " and restart the server";
    }

    /** Logs the start on an empty store, or uses up the permission: the next loss of the store needs a new one. */
    void announce() {
        if (isNew) {
            LOG.atWarn().addKeyValue("data", data).log("creating a new, empty store: the data directory is empty");
            return;
        }
        try {
            Files.deleteIfExists(data.resolve(ON_PURPOSE));
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", data.resolve(ON_PURPOSE)).addKeyValue("why", e.toString())
                    .log("the marker file that allows an empty store is no longer needed: delete it");
        }
    }
}
