package io.holdfast.ingress.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DirectEndpointsTest {

    @Test
    void tenantGidsTakeTheFastPathButRelativeSegmentsDoNot() {
        DirectEndpoints endpoints = new DirectEndpoints();
        endpoints.add("/t/{gid}/decision", "decide", request -> new CompletableFuture<>());

        assertThat(endpoints.at("/t/acme.eu:order-1/decision")).extracting(DirectEndpoints.Found::parameter)
                .isEqualTo("acme.eu:order-1");
        for (String gid : List.of(".", "..", "a%2Fb", "")) {
            assertThat(endpoints.at("/t/" + gid + "/decision")).isNull();
        }
    }
}
