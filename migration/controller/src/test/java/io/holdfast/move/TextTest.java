package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTest {

    @Test
    void aGidIsOneWordOfAShell() {
        assertThat(Text.word("acme:dtm-r_1.a-b")).isEqualTo("acme:dtm-r_1.a-b");
        assertThat(Text.word("a; echo $(id)")).isEqualTo("'a; echo $(id)'");
        assertThat(Text.word("it's")).isEqualTo("'it'\\''s'");
    }
}
