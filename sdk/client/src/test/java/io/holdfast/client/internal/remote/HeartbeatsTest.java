package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final List<String> sent = new ArrayList<>();
    private List<String> ignored = List.of();
    private long now;
    private final Heartbeats heartbeats = new Heartbeats(gids -> {
        sent.addAll(gids);
        return ignored;
    }, () -> now);

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += Duration.ofSeconds(1).toNanos();
            heartbeats.beat();
        }
    }

    @Test
    void onlyLongTransactionsHaveThem() {
        heartbeats.begun("short", MINUTE);
        pass(5);
        heartbeats.decided("short");
        heartbeats.begun("long", MINUTE);
        pass(30);
        assertThat(sent).containsExactly("long", "long");
    }

    @Test
    void theyEndWithTheDeadline() {
        heartbeats.begun("held", Duration.ofSeconds(25));
        pass(60);
        assertThat(sent).containsExactly("held");
    }

    @Test
    void whatAnotherProcessHasDecidedIsForgotten() {
        heartbeats.begun("held", MINUTE);
        ignored = List.of("held");
        pass(50);
        assertThat(sent).containsExactly("held");
    }
}
