package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorTextsTest {

    @Test
    void removesOnlyCredentials() {
        assertThat(ErrorTexts
                .redact("Post http://bank:80/try?dtm=http%3A%2F%2Fgo%3As%252B1%40h%3A1&to=a@b, http://go:s1@h, hf_"
                        + "a".repeat(64)))
                .isEqualTo("Post http://bank:80/try?dtm=http%3A%2F%2Fgo%3A***%40h%3A1&to=a@b, http://go:***@h, ***");
    }
}
