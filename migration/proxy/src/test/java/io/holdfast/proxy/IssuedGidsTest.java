package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class IssuedGidsTest {

    private static IssuedGids at(String service, long seconds) {
        return new IssuedGids(service, Duration.ofDays(2), InstantSource.fixed(Instant.ofEpochSecond(seconds)));
    }

    @Test
    void instancesOfTheSameServiceRecognizeAGidWhileItIsRecent() {
        String gid = at("shop", 1_000).next();

        assertThat(at("shop", 1_030).isRecent(gid)).isTrue();
        assertThat(at("shop", 1_060).isRecent(gid)).isFalse();
        assertThat(at("shop", 1_000).isRecent(gid.substring(0, 18) + "0000")).isFalse();
    }
}
