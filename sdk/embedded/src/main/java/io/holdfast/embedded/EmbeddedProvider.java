package io.holdfast.embedded;

import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProvider;
import io.holdfast.embedded.StorageProvider.Storage;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Engine;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.StorageException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a coordinator inside the application when {@code holdfast.server} is {@code embedded}. Intended for development and for applications
 * with a single instance. It validates requests like a server with default limits.
 *
 * <pre>{@code
 * try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", "embedded", "holdfast.data", "data/holdfast"))) {
 *     Stock stock = holdfast.register(Stock.class, warehouse, fence);
 *     holdfast.tcc().and(stock::reserve, "tea").run();
 * }
 * }</pre>
 *
 * {@code holdfast.data} requires {@code holdfast-embedded-store} on the class path. Without that setting, transactions are kept in memory
 * and are lost when the process exits. {@code holdfast.slots} limits concurrent participant calls (default: 256).
 */
public final class EmbeddedProvider implements LinkProvider {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedProvider.class);
    private static final int DEFAULT_SLOTS = 256;

    /** Called by {@link java.util.ServiceLoader}. */
    public EmbeddedProvider() {
    }

    @Override
    public boolean serves(String server) {
        return server.equals("embedded");
    }

    @Override
    public String allowed() {
        return "embedded";
    }

    @Override
    public Link open(Map<String, String> settings) {
        int slots = slots(settings.getOrDefault("holdfast.slots", String.valueOf(DEFAULT_SLOTS)));
        ExecutorService threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false).name("holdfast-branch-", 1)
                        .factory());
        BranchCalls calls = new BranchCalls(threads, slots);
        // Calls that were owed when the application ended wait for their participants.
        calls.pause();
        String folder = settings.getOrDefault("holdfast.data", "").strip();
        Engine engine;
        try {
            engine = recovered(storage(folder), calls);
        } catch (StorageException e) {
            threads.shutdown();
            throw refused(folder, e);
        }
        return new EngineLink(new ThreadRunner(engine), calls, threads::shutdown);
    }

    private static Engine recovered(Storage storage, BranchCalls calls) throws StorageException {
        Engine engine = new Engine(storage.log(), storage.store(), calls, Clock.SYSTEM, new SecureRandom(),
                EngineOptions.DEFAULT, failure -> LOG.atError().setCause(failure)
                        .log("the embedded coordinator has stopped: restart the application"));
        try {
            engine.recover();
            return engine;
        } catch (StorageException | RuntimeException e) {
            giveBack(storage.store(), e);
            giveBack(storage.log(), e);
            throw e;
        }
    }

    private static int slots(String text) {
        try {
            int slots = Integer.parseInt(text.strip());
            if (slots > 0) {
                return slots;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw new IllegalArgumentException("holdfast.slots=" + text + "; allowed: 1 and above");
    }

    private static Storage storage(String folder) throws StorageException {
        if (folder.isEmpty()) {
            return new Storage(new MemoryLog(), new MemoryStore());
        }
        return ServiceLoader.load(StorageProvider.class, EmbeddedProvider.class.getClassLoader()).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("holdfast.data=" + folder
                        + " needs the module holdfast-embedded-store on the class path"))
                .open(Path.of(folder));
    }

    private static IllegalArgumentException refused(String folder, StorageException why) {
        String help = why.kind() == StorageException.Kind.LOCKED
                ? ". An embedded coordinator supports one instance. To run several, start: holdfast server "
                        + "--data " + folder
                        + ", and set in every instance: holdfast.server=http://HOST:36789"
                : "";
        return new IllegalArgumentException("holdfast.data=" + folder + ": " + why.getMessage() + help, why);
    }

    private static void giveBack(AutoCloseable storage, Exception cause) {
        try {
            storage.close();
        } catch (Exception e) {
            cause.addSuppressed(e);
        }
    }
}
