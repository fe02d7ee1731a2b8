package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.CancelledException;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.UnknownOutcomeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;

@Tag("extended")
class ProblemDetailsTest {

    private static final String SECRET = "select * from accounts";

    @RestController
    @Import(OwnAdvice.class)
    static class Failing {
        @GetMapping("/{kind}")
        String fail(@PathVariable("kind") String kind) {
            throw switch (kind) {
                case "rejected" -> new RejectedException("sold-out", SECRET);
                case "cancelled" -> new CancelledException("g1", SECRET, new IOException("Broken pipe"));
                case "unavailable" -> new UnavailableException(ErrorCode.NO_LEADER, SECRET, null);
                case "throttled" ->
                    new UnavailableException(ErrorCode.OVERLOADED, SECRET, null, SECRET, Duration.ofMillis(1500));
                case "not-found" -> new NoTransactionException("g1", SECRET, null);
                case "wrapped" -> new ResponseStatusException(HttpStatus.GONE, "gone", new RejectedException(SECRET));
                case "handled" -> new CancelledException("g1", SECRET, new ArithmeticException());
                default -> new CompletionException(new UnknownOutcomeException("g1", SECRET,
                        new UnavailableException(ErrorCode.OVERLOADED, SECRET, null, null, Duration.ofSeconds(1))));
            };
        }
    }

    @RestControllerAdvice
    static class OwnAdvice {
        @ExceptionHandler(ArithmeticException.class)
        ResponseEntity<String> handle() {
            return ResponseEntity.badRequest().body("own");
        }
    }

    @ParameterizedTest
    @EnumSource
    void exceptionsAreMappedUnlessTheApplicationHandlesThem(WebStack stack) throws Exception {
        try (var context = stack.start(Failing.class, "holdfast.server=embedded",
                "holdfast.problemdetails.enabled=true")) {
            for (var expected : Map.of("rejected", 422, "cancelled", 409, "unavailable", 503, "throttled", 429,
                    "not-found", 404, "unknown-outcome", 500).entrySet()) {
                var response = WebStack.get(context, "/" + expected.getKey(), "Accept", "text/html");
                assertThat(response.statusCode()).isEqualTo(expected.getValue());
                assertThat(response.body()).contains("urn:holdfast:problem:" + expected.getKey())
                        .doesNotContain(SECRET);
                assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
                assertThat(response.headers().allValues("Retry-After"))
                        .isEqualTo(expected.getKey().equals("throttled") ? List.of("2") : List.of());
            }
            assertThat(WebStack.get(context, "/rejected").body()).contains(",\"code\":\"sold-out\"");
            assertThat(WebStack.get(context, "/unknown-outcome").body()).contains(",\"gid\":\"g1\"");
            assertThat(WebStack.get(context, "/wrapped").statusCode()).isEqualTo(410);
            assertThat(WebStack.get(context, "/handled").body()).isEqualTo("own");
        }
    }

    @Test
    void mappingIsOffByDefault() throws Exception {
        try (var context = WebStack.MVC.start(Failing.class, "holdfast.server=embedded")) {
            assertThat(WebStack.get(context, "/rejected").statusCode()).isEqualTo(500);
        }
    }
}
