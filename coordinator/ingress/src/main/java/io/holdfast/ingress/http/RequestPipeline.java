package io.holdfast.ingress.http;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ordered filters of a server. Armeria's decorators and the fast path are both built from this one list. Thread-safe. */
public final class RequestPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(RequestPipeline.class);

    private final RequestFilter[] filters;

    /** @param filters in the order in which a request passes them */
    public RequestPipeline(List<RequestFilter> filters) {
        this.filters = filters.toArray(RequestFilter[]::new);
    }

    /**
     * Installs the filters in front of all services, and the fast path on all HTTP/1 connections.
     *
     * @param readers     builds large responses
     * @param idleTimeout after which the server closes an idle connection
     */
    public DirectRequests install(ServerBuilder server, Entrance entrance, Executor readers, Duration idleTimeout) {
        // Armeria runs the decorator that was added last first.
        for (int i = filters.length - 1; i >= 0; i--) {
            server.decorator(filters[i]);
        }
        DirectRequests direct = new DirectRequests(entrance, readers, this, idleTimeout);
        server.childChannelPipelineCustomizer(connection -> Http1CompatibilityHandler.install(connection, direct));
        return direct;
    }

    /** Enters all filters or none. After true, the caller must call {@link #exit} once. */
    boolean tryEnter(Channel connection, RequestHeaders request) {
        int entered = 0;
        try {
            while (entered < filters.length && filters[entered].tryEnter(connection, request)) {
                entered++;
            }
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("a request filter failed on the fast path; using the regular path");
        }
        if (entered == filters.length) {
            return true;
        }
        exitFirst(entered, connection);
        return false;
    }

    void exit(Channel connection) {
        exitFirst(filters.length, connection);
    }

    private void exitFirst(int count, Channel connection) {
        for (int i = count - 1; i >= 0; i--) {
            filters[i].exit(connection);
        }
    }
}
