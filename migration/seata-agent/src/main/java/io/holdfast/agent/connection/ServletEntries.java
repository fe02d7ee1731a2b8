package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.nameContains;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import java.util.stream.Stream;

/** The methods through which a servlet request reaches the application. Each has the request and the response as its first arguments. */
final class ServletEntries {

    private ServletEntries() {
    }

    /** A request can pass several of them, and each more than once. */
    static Hook hook(Interceptor interceptor) {
        return Hook.on(namedOneOf("org.apache.catalina.core.ApplicationFilterChain",
                "org.springframework.web.filter.OncePerRequestFilter", "javax.servlet.http.HttpServlet",
                "jakarta.servlet.http.HttpServlet"), namedOneOf("doFilter", "service"), interceptor);
    }

    /** Selects methods of the container's response, and of its wrappers. */
    static Hook hookOnResponses(Interceptor interceptor, String... methods) {
        return Hook.on(nameEndsWith("Response").or(nameEndsWith("ResponseImpl"))
                .and(failSafe(hasSuperType(nameEndsWith(".servlet.http.HttpServletResponse")))), namedOneOf(methods),
                interceptor);
    }

    /** Selects the methods that can send the status of a response. */
    static Stream<Hook> hooksOnSending(Interceptor interceptor) {
        return Stream.of(hookOnResponses(interceptor, "flushBuffer"),
                Hook.on(nameContains("Output")
                        .and(failSafe(hasSuperType(nameEndsWith(".servlet.ServletOutputStream")))),
                        namedOneOf("flush", "close"), interceptor),
                // Tomcat's writer bypasses the stream, and a full buffer needs no flush.
                Hook.on(named("org.apache.coyote.Response"), namedOneOf("sendHeaders", "commit"), interceptor));
    }
}
