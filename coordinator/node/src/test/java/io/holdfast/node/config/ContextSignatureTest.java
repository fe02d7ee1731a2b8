package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.internal.ContextSignature;
import io.holdfast.auth.AccessToken;
import org.junit.jupiter.api.Test;

class ContextSignatureTest {

    private static final String OLD = "the-old-token-0123456789";
    private static final String NEW = "the-new-token-0123456789";

    @Test
    void aSignatureIsValidWhileItsTokenIsAccepted() {
        AccessToken tokens = new AccessToken(NEW + "\n" + OLD);
        String signature = ContextSignature.of("g;1;5000", OLD);

        assertThat(tokens.hasSigned("g;1;5000", signature)).isTrue();
        assertThat(tokens.hasSigned("h;1;5000", signature)).isFalse();
        tokens.renew(new AccessToken(NEW));
        assertThat(tokens.hasSigned("g;1;5000", signature)).isFalse();
    }
}
