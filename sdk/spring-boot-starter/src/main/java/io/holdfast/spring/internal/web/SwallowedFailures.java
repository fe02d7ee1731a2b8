package io.holdfast.spring.internal.web;

import io.holdfast.api.HoldfastException;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.util.DisconnectedClientHelper;

/**
 * Spring MVC takes any lost connection for that of its client, and leaves the status at 200. This responds with 500 if it was the connection of
 * a transaction or a database. Thread-safe.
 */
public final class SwallowedFailures implements Filter {

    private static final Logger LOG = LoggerFactory.getLogger(SwallowedFailures.class);
    private static final String HANDLED = "org.springframework.web.servlet.DispatcherServlet.EXCEPTION";
    private static final int MAX_CAUSES = 32;

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        chain.doFilter(request, response);
        if (request.getAttribute(HANDLED) instanceof Throwable failure && response instanceof HttpServletResponse http
                && isUntouched(http) && isMistakenForDisconnect(failure)) {
            LOG.error("A request failed, because it lost a connection that its transaction or database needs", failure);
            http.sendError(HttpServletResponse.SC_INTERNAL_SERVER_ERROR);
        }
    }

    /** Otherwise an exception handler of the application has responded. */
    private static boolean isUntouched(HttpServletResponse response) {
        return !response.isCommitted() && response.getStatus() == HttpServletResponse.SC_OK
                && response.getContentType() == null;
    }

    private static boolean isMistakenForDisconnect(Throwable failure) {
        return DisconnectedClientHelper.isClientDisconnectedException(failure)
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof HoldfastException || cause instanceof SQLException);
    }
}
