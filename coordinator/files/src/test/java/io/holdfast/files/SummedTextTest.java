package io.holdfast.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SummedTextTest {

    /** As files of earlier releases have it. */
    private static final String CONTENT = "holdfast example 1\nn=7\ncrc32c=184e42f4\n";

    private static String content(String text) {
        return new String(SummedText.bytes(text), StandardCharsets.ISO_8859_1);
    }

    @Test
    void theTextComesBack() {
        assertThat(content("holdfast example 1\nn=7\n")).isEqualTo(CONTENT);
        assertThat(SummedText.text(content("a=1\ncrc32c=no\n"))).isEqualTo("a=1\ncrc32c=no\n");
    }

    @Test
    void anythingElseIsNoText() {
        String content = content("a=1\n");
        assertThat(SummedText.text(content.replace('1', '2'))).isNull();
        assertThat(SummedText.text(content + "\n")).isNull();
        assertThat(SummedText.text(content.substring(0, content.length() - 1))).isNull();
        assertThat(SummedText.text("a=1\n")).isNull();
        assertThat(SummedText.text("")).isNull();
    }
}
