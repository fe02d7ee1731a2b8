package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Compares docs/reference/cli.md with the command model. {@code -Dholdfast.updateDocs} regenerates the page. */
class CliPageTest {

    private static final Path PAGE = Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/cli.md");
    private static final String MARKER = "<!-- CliPageTest generates the rest of this page. -->\n";

    @Test
    void pageMatchesTheCommandModel() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARKER);
        String expected = page.substring(0, page.indexOf(MARKER)) + MARKER
                + CliReference.of(Holdfast.commandLine().getCommandSpec());
        if (Boolean.getBoolean("holdfast.updateDocs")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(PAGE).as("regenerate with: ./holdfast test --fast cli -Dtest=CliPageTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dholdfast.updateDocs")
                .usingCharset(StandardCharsets.UTF_8).hasContent(expected);
    }
}
