package io.holdfast.spring;

import io.holdfast.client.TransactionContext;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import javax.sql.DataSource;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.HandlerInterceptor;

/** Endpoints for {@link JoinedHandlersTest}, each of which counts one visit outside the direct code of its handler. */
@RestController
class IndirectWriters {

    private static final String COUNT = "update visits set n = n + 1";

    record Visited() {}

    record Around(DataSource database) implements Filter, HandlerInterceptor {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            new JdbcTemplate(database).update(COUNT);
            chain.doFilter(request, response);
        }

        @Override
        public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
            return new JdbcTemplate(database).update(COUNT) > 0;
        }
    }

    @Aspect
    static class Advice {
        private final DataSource database;

        Advice(DataSource database) {
            this.database = database;
        }

        @Before("execution(* io.holdfast.spring.IndirectWriters.advised())")
        void count() {
            new JdbcTemplate(database).update(COUNT);
        }
    }

    private final JdbcTemplate observed;
    private final DataSource database;
    private final ApplicationEventPublisher events;

    IndirectWriters(JdbcTemplate observed, DataSource database, ApplicationEventPublisher events) {
        this.observed = observed;
        this.database = database;
        this.events = events;
    }

    @GetMapping({"/intercepted", "/filtered"})
    void plain() {
        // The code around it counts.
    }

    @GetMapping("/advised")
    void advised() {
        // Its aspect counts.
    }

    @GetMapping("/published")
    void published() {
        events.publishEvent(new Visited());
    }

    @EventListener
    void on(Visited event) {
        new JdbcTemplate(database).update(COUNT);
    }

    @GetMapping("/besideAudit")
    void besideAudit() {
        TransactionContext.independently(() -> new JdbcTemplate(database).update("update visits set n = n"));
        new JdbcTemplate(database).update(COUNT);
    }

    @GetMapping("/handled")
    void handled() {
        throw new ArithmeticException();
    }

    @ExceptionHandler
    void on(ArithmeticException failure) {
        observed.update(COUNT);
    }

    @GetMapping("/handledByJdbc")
    void handledByJdbc() {
        throw new ArrayStoreException();
    }

    @ExceptionHandler
    void on(ArrayStoreException failure) {
        new JdbcTemplate(database).update(COUNT);
    }
}
