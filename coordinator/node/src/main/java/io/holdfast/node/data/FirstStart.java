package io.holdfast.node.data;

import io.holdfast.files.DurableFiles;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.ShellText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a new server from a server that has lost its store, or whose disk is not mounted: all of them find an empty directory. The
 * operator allows an empty store by a file in that directory. The file is on the disk of the store, so a server without this disk does not
 * see it.
 */
public final class FirstStart {

    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private final DataDirectory data;
    private final Path permission;
    private final KnownStores known = KnownStores.ofThisUser();

    public FirstStart(Path data) {
        this.data = new DataDirectory(data.toAbsolutePath().normalize());
        this.permission = this.data.root().resolve("begin-new-store");
    }

    /** Whether the directory has neither a log nor a store. */
    public boolean isEmpty() {
        return !Files.exists(data.log()) && !Files.exists(data.store());
    }

    /** Whether the operator has allowed an empty store. */
    public boolean isPermitted() {
        return Files.exists(permission);
    }

    /** Whether an empty store would replace an earlier one without the operator's permission. */
    public boolean replacesAStore() {
        return known.contains(data.root()) && !isPermitted();
    }

    /** The {@link #refusal}, if an empty store {@linkplain #replacesAStore replaces one}. */
    public Optional<String> lostStore() {
        return replacesAStore() ? Optional.of(refusal()) : Optional.empty();
    }

    /** Allows the next start to create an empty store. */
    public void permit() throws IOException {
        Files.createDirectories(data.root());
        DurableFiles.replace(permission, new byte[0]);
    }

    /** Why the server refuses to start empty, and what the operator can do. */
    public String refusal() {
        return "there is no store in " + data.root()
                + (known.contains(data.root()) ? ", but there was one before" : ", but store.mustExist is set")
                + ": check that the disk is mounted and the path is correct, or restore a backup. To start with an empty"
                + " store, run: holdfast store create --data " + ShellText.argument(data.root().toString());
    }

    /** Records that the store exists, and uses up the permission: the next loss of the store needs a new one. */
    public void storeExists(boolean mustExist) {
        try {
            known.add(data.root());
        } catch (IOException e) {
            if (!mustExist) {
                LOG.atWarn().addKeyValue("why", e.toString())
                        .log("cannot record that this path has a store, so a missing"
                                + " disk would go unnoticed: set store.mustExist, or set " + KnownStores.VARIABLE
                                + " to a writable directory");
            }
        }
        try {
            Files.deleteIfExists(permission);
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", permission).addKeyValue("why", e.toString())
                    .log("the marker file that allows an empty store is no longer needed: delete it");
        }
    }
}
