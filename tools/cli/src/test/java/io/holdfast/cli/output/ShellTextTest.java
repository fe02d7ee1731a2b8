package io.holdfast.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.runtime.process.ShellText;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellTextTest {

    @Test
    void nothingSteersTheTerminalOrTurnsTheLineRound() {
        assertThat(ShellText.oneLine("a\u001b[2J\u0007\u009bb\u007f\u202ec\u2066d\u200ee")).isEqualTo("a[2Jbcde");
        assertThat(ShellText.oneLine("a\r\nb\tc\u2028d\u0085e")).isEqualTo("a  b c de");
    }

    @Test
    void wordsOfAnyScriptStay() {
        assertThat(ShellText.oneLine("gr\u00fc\u00df \u8ba2\u5355 \ud83d\ude80")).isEqualTo(
                "gr\u00fc\u00df \u8ba2\u5355 \ud83d\ude80");
    }

    /** Backslashes, quotes, what a shell would expand, and what a terminal must not get: the shell hands on what it was. */
    @Test
    void anArgumentArrivesAsItIs() throws Exception {
        for (String text : List.of("plain-1", "it's $HOME `id` \"x\" \\n !!", "a\u200db c'd\\e", "a  b",
                "\u202eabc\u00a0", "@x",
                "@@x")) {
            String argument = ShellText.argument(text);

            assertThat(ShellText.oneLine(argument)).isEqualTo(argument);
            assertThat(expanded("printf %s " + argument)).isEqualTo(text);
        }
    }

    private static String expanded(String command) throws Exception {
        Process shell = new ProcessBuilder("bash", "-c", command).start();
        try (InputStream out = shell.getInputStream()) {
            return new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
