package io.holdfast.node.console;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.identity.ConsoleSessions;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.admission.identity.SignOuts;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.SessionVerifier;
import io.holdfast.console.ConsoleFiles;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.ingress.rest.SessionEndpoints;
import io.holdfast.node.cluster.MemberClient;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.ConsoleConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.runtime.DataDirectory;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds the console's files and sign-in. Each node serves them itself, also while it starts or has no leader. */
public final class ConsoleEndpoints implements AutoCloseable {

    private final ConsoleFiles files = new ConsoleFiles();
    private final ServerConfig config;
    private final @Nullable ConsoleSessions sessions;
    private final SignOutKeeper keeper;
    private final GuessLimit guesses;

    /** @param credentials null on a server without settings */
    public ConsoleEndpoints(ServerConfig config, @Nullable SettingsCredentials credentials, GuessLimit guesses) {
        this.config = config;
        this.guesses = guesses;
        SignOuts signOuts = new SignOuts(InstantSource.system());
        this.keeper = new SignOutKeeper(signOuts, config.data().resolve(DataDirectory.SIGN_OUTS));
        this.sessions = config.token() == null
                ? null
                : new ConsoleSessions(config.token(), credentials, signOuts, InstantSource.system());
    }

    /** Returns the verifier of the sessions that the endpoints issue. Binds nothing if the console is off. */
    public SessionVerifier bind(ServerBuilder server, ServerMetrics metrics) {
        if (!config.console().isEnabled()) {
            return SessionVerifier.NONE;
        }
        HttpService service = (context, request) -> HttpResponse.of(
                () -> files.serve(context.path(), request.headers()), context.blockingTaskExecutor());
        server.route().path(ConsoleFiles.PATH_WITHOUT_SLASH).pathPrefix(ConsoleFiles.PATH)
                .methods(HttpMethod.GET, HttpMethod.HEAD).build(service);
        ConsoleConfig console = config.console();
        new SessionEndpoints(config.tls() != null,
                new SessionEndpoints.Links(console.traceLink(), console.logsLink(), console.migrationLink()), sessions,
                keeper::publish, guesses).bind(server, metrics);
        keeper.bind(server);
        return sessions == null ? SessionVerifier.NONE : sessions;
    }

    /**
     * Begins to store and exchange sign-outs. Call it while the data directory is locked.
     *
     * @param peers     the addresses of the other nodes
     * @param onSignOut is called after sessions have ended
     */
    public void start(Supplier<List<URI>> peers, Runnable onSignOut) {
        if (sessions != null && config.console().isEnabled()) {
            ClusterConfig cluster = config.cluster();
            keeper.start(new MemberClient(config.token(), cluster == null ? null : cluster.trust()), peers, onSignOut);
        }
    }

    @Override
    public void close() {
        keeper.close();
    }
}
