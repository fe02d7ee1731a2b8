package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.spring.internal.web.TraceHeaders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.Bean;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

class TraceHeadersTest {

    @RestController
    static class Echo {
        @GetMapping("/")
        String traceId() {
            return TraceScope.current().context().xTraceId();
        }

        @Bean
        RestClient http() {
            return RestClient.create();
        }
    }

    @Test
    @Tag("extended")
    void joinedRequestReceivesTheTraceIdOfItsCaller() {
        TraceScope id = TraceScope.receive(new TraceContext("", "", "", "request-1"));
        try (id; var context = WebStack.MVC.start(Echo.class, "holdfast.server=embedded")) {
            String url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
            RestClient http = context.getBean(RestClient.class);
            context.getBean(Holdfast.class).tcc().run(() -> {
                assertThat(http.get().uri(url).retrieve().body(String.class)).isEqualTo("request-1");
                assertThat(http.get().uri(url).header("x-trace-id", "own").retrieve().body(String.class))
                        .isEqualTo("own");
            }).get();
        }
    }

    @ParameterizedTest
    @CsvSource({"X-Trace-ID, request-1, {x-trace-id=request-1}", "baggage, team=red, {baggage=team=red}",
            "X-Trace-ID, re\tquest, {}", "traceparent, malformed, {}", "Accept, text/plain, {}"})
    void validHeadersAreBoundOnlyDuringTheRequestEvenIfItFails(String name, String value, String expected) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.addHeader(name, value);

        assertThatThrownBy(() -> new TraceHeaders().doFilter(request, new MockHttpServletResponse(), (in, out) -> {
            throw new IllegalStateException(TraceScope.current().context().headers().toString());
        })).hasMessage(expected);
        assertThat(TraceScope.current()).isEqualTo(TraceLocation.NONE);
    }
}
