package io.holdfast.admission.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.auth.Role;
import io.holdfast.node.testing.TestTokens;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TokenUsageTest {

    @Test
    @Timeout(60)
    void aNewHashRestartsTheUnusedPeriod() throws InterruptedException {
        LiveSettings settings = new LiveSettings(TestTokens.settings(token("replaced", "a"), token("extended", "b")));
        TokenUsage usage = new TokenUsage(settings);
        while (usage.unusedSeconds().containsValue(0L)) {
            Thread.sleep(50);
        }

        settings.update(TestTokens.settings(token("replaced", "c"), token("extended", "b", "d")));

        assertThat(usage.unusedSeconds().get("replaced")).isLessThan(usage.unusedSeconds().get("viewer"));
        assertThat(usage.unusedSeconds().get("extended")).isLessThan(usage.unusedSeconds().get("viewer"));
    }

    private static NamedToken token(String name, String... hashes) {
        return new NamedToken(name, Role.VIEWER, null, Set.of(hashes), Set.of(), null, List.of());
    }
}
