package io.holdfast.admission.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.Caller;
import io.holdfast.node.testing.TestTokens;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ConsoleSessionsTest {

    private static final String OLD = "the-old-server-token";
    private static final String NEW = "the-new-server-token";

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final AccessToken token = new AccessToken(OLD);
    private final LiveSettings settings = new LiveSettings(TestTokens.settings());
    @AutoClose
    private final JwtVerifier jwt = new JwtVerifier(settings, InstantSource.system());
    private final SignOuts signOuts = new SignOuts(() -> now);
    private final ConsoleSessions sessions = new ConsoleSessions(token,
            new SettingsCredentials(settings, jwt, new TokenUsage(settings)),
            signOuts, () -> now);

    @Test
    void sessionEndsAfterTwelveHours() {
        String cookie = signIn(OLD);
        now = now.plus(Duration.ofHours(12)).minusSeconds(1);
        assertThat(isValid(cookie)).isTrue();
        now = now.plusSeconds(1);
        assertThat(isValid(cookie)).isFalse();
    }

    @Test
    void sessionSurvivesARotationUntilItsSigningTokenIsRemoved() {
        String before = signIn(TestTokens.secret("viewer"));
        token.renew(new AccessToken(NEW + "\n" + OLD));
        String during = signIn(TestTokens.secret("viewer"));
        String oldRoot = signIn(OLD);
        assertThat(List.of(before, during, oldRoot)).allMatch(this::isValid);

        token.renew(new AccessToken(NEW));

        assertThat(List.of(before, during, oldRoot)).filteredOn(this::isValid).containsExactly(during);
    }

    @Test
    void anyChangeInvalidatesTheCookie() {
        String secret = TestTokens.secret("viewer");
        String cookie = signIn(secret);
        assertThat(cookie).doesNotContain(secret.substring(3));
        assertThat(isValid(cookie.replace(SettingsCredentials.sha256(secret), "root"))).isFalse();
        for (int i = 0; i < cookie.length(); i++) {
            assertThat(
                    isValid(cookie.substring(0, i) + (cookie.charAt(i) == '9' ? '8' : '9') + cookie.substring(i + 1)))
                    .isFalse();
            assertThat(isValid(cookie.substring(0, i))).isFalse();
        }
    }

    @Test
    void otherCookiesAreIgnored() {
        assertThat(isValid("stale; prefs={\"a\": 1}; holdfast_session=" + signIn(OLD))).isTrue();
        assertThat(sessions.authenticate(RequestHeaders.of(HttpMethod.GET, "/", "cookie", "route=n1"))).isNull();
    }

    @Test
    void manySignOutsOfOneTokenNeitherReviveItsSessionsNorEndOthers() {
        String other = signIn(TestTokens.secret("viewer"));
        List<String> ended = Stream.generate(() -> signIn(OLD)).limit(SignOuts.MAX_PER_TOKEN + 10).toList();
        ended.forEach(cookie -> sessions
                .end(RequestHeaders.of(HttpMethod.DELETE, "/", "cookie", "holdfast_session=" + cookie)));

        assertThat(ended).noneMatch(this::isValid);
        assertThat(List.of(other, signIn(OLD))).allMatch(this::isValid);
        assertThat(signOuts.unexpired()).hasSize(SignOuts.MAX_PER_TOKEN);
        now = now.plus(Duration.ofHours(13));
        assertThat(signOuts.unexpired()).isEmpty();
    }

    private String signIn(String secret) {
        return Objects.requireNonNull(sessions.issue("ann", secret)).cookie();
    }

    private boolean isValid(String cookie) {
        return sessions.authenticate(RequestHeaders.of(HttpMethod.GET, "/", "cookie",
                "holdfast_session=" + cookie)) instanceof Caller.Authenticated;
    }
}
