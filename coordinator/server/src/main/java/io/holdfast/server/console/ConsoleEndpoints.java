package io.holdfast.server.console;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.config.SessionVerifier;
import io.holdfast.console.ConsoleFiles;
import io.holdfast.server.api.rest.SessionEndpoints;
import io.holdfast.server.config.ServerConfig;
import io.holdfast.server.http.ServerMetrics;
import io.holdfast.server.identity.ConsoleSessions;
import io.holdfast.server.identity.SettingsCredentials;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Binds the console's files and sign-in. Each node serves them itself, also while it starts or has no leader. */
public final class ConsoleEndpoints {

    private final ConsoleFiles files = new ConsoleFiles();
    private final ServerConfig config;
    private final @Nullable ConsoleSessions sessions;

    /** @param credentials null on a server without settings */
    public ConsoleEndpoints(ServerConfig config, @Nullable SettingsCredentials credentials) {
        this.config = config;
        this.sessions = config.token() == null
                ? null
                : new ConsoleSessions(config.token(), credentials, InstantSource.system());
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
        new SessionEndpoints(config, sessions).bind(server, metrics);
        return sessions == null ? SessionVerifier.NONE : sessions;
    }
}
