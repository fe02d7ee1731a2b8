package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.core.Attributes.Header;
import io.holdfast.runtime.call.TraceContext;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TracestateTest {

    private static final String TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final Header TENANT = new Header("x-tenant", "blue");

    @Test
    void itIsPassedOnBesideTheHeadersOfTheCaller() {
        assertThat(
                TraceContext.of(request(TRACEPARENT, "rojo=00f067aa0ba902b7", "congo=t61rcWkgMzE"))
                        .addedTo(List.of(TENANT)))
                .containsExactly(TENANT, new Header("tracestate", "rojo=00f067aa0ba902b7,congo=t61rcWkgMzE"));
    }

    @Test
    void withoutATraceItBelongsToNothing() {
        assertThat(TraceContext.of(request("garbage", "a=1")).addedTo(List.of(TENANT))).containsExactly(TENANT);
    }

    @Test
    void whatTheCallerSaysItselfComesFirst() {
        Header own = new Header("TraceState", "mine=1");

        assertThat(TraceContext.of(request(TRACEPARENT, "a=1")).addedTo(List.of(own))).containsExactly(own);
    }

    @ParameterizedTest
    @ValueSource(strings = {"garbage", "A=1", "a=1=2", "a=\u00e4", "=1", "a=1,a=2"})
    void aForgedOneIsNotPassedOn(String state) {
        assertThat(TraceContext.of(request(TRACEPARENT, state)).addedTo(List.of())).isEmpty();
        assertThat(TraceContext.of(request(TRACEPARENT, "a=" + "1".repeat(600))).addedTo(List.of())).isEmpty();
    }

    private static RequestHeaders request(String traceparent, String... states) {
        RequestHeadersBuilder headers = RequestHeaders.builder(HttpMethod.POST, "/").add("traceparent", traceparent);
        for (String state : states) {
            headers.add("tracestate", state);
        }
        return headers.build();
    }

    @Test
    void aLongOneLosesItsLargeAndThenItsLastMembers() {
        String members = "b=" + "2".repeat(120) + ",c=" + "3".repeat(120) + ",d=" + "4".repeat(120) + ",e="
                + "5".repeat(120);

        assertThat(TraceContext.of(request(TRACEPARENT, "a=" + "1".repeat(200), members, "f=" + "6".repeat(120)))
                .addedTo(List.of())).containsExactly(new Header("tracestate", members));
    }
}
