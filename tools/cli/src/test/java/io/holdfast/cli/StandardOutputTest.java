package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StandardOutputTest {

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void whatIsWrittenArrivesAndChangesNoExitCode() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        assertThat(print(written, 0)).isZero();
        assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo("a list\n");
        assertThat(print(written, 3)).isEqualTo(3);
        assertThat(err.size()).isZero();
    }

    @Test
    void aFullDiskIsAnError() {
        assertThat(print(failing("No space left on device"), 0)).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("holdfast: the output could not be written: No space left on device\n");
        assertThat(print(failing("No space left on device"), 2)).isEqualTo(2);
    }

    @Test
    void aReaderThatHasGoneIsAnErrorWithoutWords() {
        assertThat(print(failing("Broken pipe"), 0)).isEqualTo(1);
        assertThat(err.size()).isZero();
    }

    /** As commands do, through writers that throw nothing. */
    private int print(OutputStream to, int code) {
        StandardOutput output = new StandardOutput(to);
        PrintWriter writer = new PrintWriter(new PrintStream(output, true, StandardCharsets.UTF_8), true,
                StandardCharsets.UTF_8);
        writer.print("a list\n");
        writer.flush();
        return output.exitCode(code, new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static OutputStream failing(String why) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException(why);
            }
        };
    }
}
