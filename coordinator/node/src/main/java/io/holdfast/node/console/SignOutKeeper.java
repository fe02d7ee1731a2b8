package io.holdfast.node.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.identity.SessionId;
import io.holdfast.admission.identity.SignOuts;
import io.holdfast.api.ErrorCode;
import io.holdfast.config.ConfigException;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.files.DurableFiles;
import io.holdfast.node.cluster.MemberClient;
import io.holdfast.protocol.Answers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the sign-outs of a node in a file, and exchanges them with the other nodes. They are not in the replicated log, which only a leader
 * can read: every node verifies sessions, also without a quorum. Thread-safe.
 */
final class SignOutKeeper implements AutoCloseable {

    private static final String PATH = "/api/v1/cluster/sign-outs";
    private static final Logger LOG = LoggerFactory.getLogger(SignOutKeeper.class);
    private static final String SESSIONS = "sessions";
    /** Some hundred thousand sessions. Only nodes and administrators may send them. */
    private static final int MAX_BYTES = 16 << 20;
    private static final long RETRY_SECONDS = 1;

    /** @param peers the addresses of the other nodes */
    private record Running(MemberClient client, Supplier<List<URI>> peers, Runnable onChange) {}

    private final SignOuts signOuts;
    private final Path file;
    /** The version of this node's list that each peer has. */
    private final Map<URI, Long> shared = new ConcurrentHashMap<>();
    private final ScheduledExecutorService rounds = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("holdfast-sign-outs").daemon().factory());
    private volatile @Nullable Running running;
    private @Nullable CompletableFuture<Void> nextRound;
    private final Object saving = new Object();
    private long saved;
    private long announced;

    /** @throws ConfigException if the file cannot be read */
    SignOutKeeper(SignOuts signOuts, Path file) {
        this.signOuts = signOuts;
        this.file = file;
        try {
            if (Files.exists(file)) {
                merge(Answers.JSON.readTree(file.toFile()));
            }
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + " (" + e.getMessage()
                    + "): copy it from another node, or delete it and rotate the server's token");
        }
        saved = signOuts.version();
    }

    void bind(ServerBuilder server) {
        server.route().post(PATH).maxRequestLength(MAX_BYTES).build((context, request) -> HttpResponse
                .of(request.aggregate().thenApplyAsync(whole -> {
                    try {
                        merge(Answers.JSON.readTree(whole.content().array()));
                    } catch (IOException e) {
                        throw ApiProblem.field("the body", "(not shown)", "a list of sessions from another node");
                    }
                    save();
                    return Answers.response(HttpStatus.OK, json());
                }, Thread::startVirtualThread)));
    }

    /**
     * Learns what this node has missed before it returns. Call it while the data directory is locked.
     *
     * @param onChange is called after sessions have ended
     */
    void start(MemberClient client, Supplier<List<URI>> peers, Runnable onChange) {
        running = new Running(client, peers, onChange);
        publish().exceptionally(_ -> null).join();
        var unused = rounds.scheduleWithFixedDelay(() -> {
            var _ = publish();
        }, RETRY_SECONDS, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    /** Completes when the file and all reachable nodes have the current sign-outs. Fails with an {@link ApiProblem} if the file has not. */
    synchronized CompletableFuture<Void> publish() {
        if (nextRound == null) {
            nextRound = CompletableFuture.runAsync(this::round, rounds);
        }
        return nextRound;
    }

    private void round() {
        synchronized (this) {
            nextRound = null;
        }
        Running now = running;
        if (now != null) {
            try (ExecutorService exchanges = Executors.newVirtualThreadPerTaskExecutor()) {
                now.peers().get().forEach(peer -> exchanges.execute(() -> exchange(now.client(), peer)));
                save();
            }
            save();
        }
    }

    private void exchange(MemberClient client, URI peer) {
        long version = signOuts.version();
        if (shared.getOrDefault(peer, -1L) == version) {
            return;
        }
        try {
            merge(client.post(peer, PATH, json()));
            shared.put(peer, version);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("node", peer).addKeyValue("why", e.getMessage())
                    .log("cannot exchange sign-outs with another node");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void save() {
        Running now = running;
        synchronized (saving) {
            long version = signOuts.version();
            if (now == null || version == saved) {
                return;
            }
            if (version != announced) {
                announced = version;
                now.onChange().run();
            }
            try {
                DurableFiles.replace(file, Answers.JSON.writeValueAsBytes(json()));
                saved = version;
            } catch (IOException e) {
                throw new ApiProblem(ErrorCode.OVERLOADED,
                        "the session has ended, but this node cannot store that yet: " + e.getMessage(), null, null);
            }
        }
    }

    private ObjectNode json() {
        ObjectNode json = Answers.object();
        signOuts.unexpired().stream().map(SessionId::text).forEach(json.putArray(SESSIONS)::add);
        return json;
    }

    private void merge(JsonNode json) {
        json.path(SESSIONS).valueStream().map(session -> SessionId.tryParse(session.asText())).filter(Objects::nonNull)
                .forEach(signOuts::add);
    }

    @Override
    public void close() {
        rounds.shutdownNow();
        Running now = running;
        if (now != null) {
            now.client().close();
        }
    }
}
