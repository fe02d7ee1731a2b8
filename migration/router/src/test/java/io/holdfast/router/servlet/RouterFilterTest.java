package io.holdfast.router.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.router.CurrentRequest;
import io.holdfast.router.Request;
import io.holdfast.router.journal.JournalException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RouterFilterTest {

    private final Map<String, String> headers = new HashMap<>();
    private final List<Integer> errors = new ArrayList<>();
    private final List<@Nullable Request> seen = new ArrayList<>();
    private @Nullable String query;

    private void call(FilterChain chain) throws IOException, ServletException {
        HttpServletRequest request = proxy(HttpServletRequest.class, (method, first) -> switch (method) {
            case "getHeader" -> headers.get(String.valueOf(first));
            case "getQueryString" -> query;
            default -> null;
        });
        HttpServletResponse response = proxy(HttpServletResponse.class, (method, first) -> {
            if (method.equals("sendError")) {
                errors.add((Integer) Objects.requireNonNull(first));
            }
            return method.equals("isCommitted") ? false : null;
        });
        new RouterFilter().doFilter(request, response, chain);
    }

    private interface Answer {
        @Nullable
        Object to(String method, @Nullable Object first);
    }

    private static <T> T proxy(Class<T> type, Answer answer) {
        return type.cast(Proxy.newProxyInstance(RouterFilterTest.class.getClassLoader(), new Class<?>[]{type},
                (same, method, arguments) -> answer.to(method.getName(), arguments == null ? null : arguments[0])));
    }

    /** Looks at the request of this thread. */
    private void look() {
        Request now = CurrentRequest.set(null);
        CurrentRequest.set(now);
        seen.add(now);
    }

    @Test
    void oddHeadersAreAnswered() throws Exception {
        FilterChain chain = (request, response) -> look();
        headers.put("Idempotency-Key", " ");
        headers.put("X-Domain", "");
        query = "mid&mid=&=&&";
        call(chain);
        assertThat(seen).hasSize(1).doesNotContainNull();

        headers.put("Idempotency-Key", "k".repeat(513));
        call(chain);
        headers.put("Idempotency-Key", "k");
        query = "mid=%zz";
        call(chain);
        query = "mid=a%0Ab";
        call(chain);
        assertThat(errors).containsExactly(400, 400, 400);
        assertThat(seen).hasSize(1);
    }

    @Test
    void withoutTheJournalTheClientHears503() throws Exception {
        JournalException away = new JournalException("away");
        call((request, response) -> {
            throw away;
        });
        call((request, response) -> {
            throw new ServletException(new IllegalStateException("the order failed", away));
        });
        call((request, response) -> {
            throw new IllegalStateException("the order failed", away);
        });
        assertThat(errors).containsExactly(503, 503, 503);
        assertThatThrownBy(() -> call((request, response) -> {
            throw new IllegalStateException("another reason");
        })).hasMessage("another reason");
    }

    @Test
    void aRequestThatIsForwardedWithinTheApplicationKeepsItsId() throws Exception {
        call((request, response) -> {
            look();
            call((again, same) -> look());
            look();
        });
        assertThat(seen).hasSize(3);
        assertThat(seen.get(2)).isSameAs(seen.get(0)).isNotSameAs(seen.get(1));
        look();
        assertThat(seen.get(3)).isNull();
    }
}
