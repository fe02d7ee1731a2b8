package io.holdfast.router.servlet;

import io.holdfast.router.CurrentRequest;
import io.holdfast.router.Request;
import io.holdfast.router.journal.JournalException;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Derives a {@link Request} from each HTTP request, so that handlers can call {@code router.place(order)}, once per HTTP request.
 *
 * <pre>{@code
 * servletContext.addFilter("router", new RouterFilter()).addMappingForUrlPatterns(null, true, "/orders");
 * }</pre>
 *
 * <p>In Spring Boot, declare the filter as a bean. The ID comes from the {@code Idempotency-Key} header, the routing key from the
 * authenticated user, the merchant from the query parameter {@code mid}, and the domain from the {@code X-Domain} header. A request
 * without an idempotency key gets a random ID, so its retries are not deduplicated. The filter responds with 400 to invalid values and
 * with 503 if the journal is unavailable. Thread-safe.
 */
public final class RouterFilter implements Filter {

    /** The prefix of generated request IDs. */
    public static final String MADE = "made-";

    private final Function<HttpServletRequest, @Nullable String> user;

    /** Creates a filter that routes by the user whom the container has authenticated. */
    public RouterFilter() {
        this(HttpServletRequest::getRemoteUser);
    }

    /** Creates a filter that obtains the routing key from {@code user}, which may return null. */
    public RouterFilter(Function<HttpServletRequest, @Nullable String> user) {
        this.user = user;
    }

    @Override
    public void doFilter(ServletRequest any, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest request = (HttpServletRequest) any;
        String key = request.getHeader("Idempotency-Key");
        Request before;
        try {
            before = CurrentRequest
                    .set(Request.id(key == null || key.isBlank() ? MADE + UUID.randomUUID() : key.strip())
                            .key(user.apply(request)).merchant(merchant(request))
                            .domain(request.getHeader("X-Domain")));
        } catch (IllegalArgumentException e) {
            ((HttpServletResponse) response).sendError(HttpServletResponse.SC_BAD_REQUEST, e.getMessage());
            return;
        }
        try {
            chain.doFilter(request, response);
        } catch (ServletException | RuntimeException e) {
            // Frameworks and applications wrap it, more than once too.
            Throwable cause = e;
            while (cause != null && !(cause instanceof JournalException)) {
                cause = cause.getCause();
            }
            if (cause == null || response.isCommitted()) {
                throw e;
            }
            ((HttpServletResponse) response).sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE,
                    "the service is temporarily unavailable; retry later");
        } finally {
            // A request that is forwarded within the application comes through here twice.
            CurrentRequest.set(before);
        }
    }

    /** From the query alone: a parameter could also be in the body, which the application has to read. */
    private static @Nullable String merchant(HttpServletRequest request) {
        String query = request.getQueryString();
        if (query != null) {
            for (String parameter : query.split("&")) {
                if (parameter.startsWith("mid=")) {
                    return URLDecoder.decode(parameter.substring("mid=".length()), StandardCharsets.UTF_8);
                }
            }
        }
        return null;
    }
}
