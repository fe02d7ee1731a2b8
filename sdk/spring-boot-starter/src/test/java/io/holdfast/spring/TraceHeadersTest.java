package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.spring.internal.web.TraceHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class TraceHeadersTest {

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
