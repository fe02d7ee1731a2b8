package io.holdfast.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LineQueueTest {

    private static final int MAX_BYTES = 100;

    private final CompletableFuture<Long> missed = new CompletableFuture<>();

    @Test
    void nobodyWaitsForAReaderThatHasStoppedAndWhatIsMissingIsCounted() throws Exception {
        Reader reader = new Reader();
        LineQueue queue = new LineQueue("test", reader, MAX_BYTES, missed::complete);

        for (int i = 10; i < 40; i++) {
            print(queue, "line " + i + "\n");
        }

        assertThat(queue.dropped()).isEqualTo(18);
        assertThat(queue.flush(10, 1_000)).as("everything is written").isFalse();
        reader.reads.countDown();
        assertThat(missed.get(10, TimeUnit.SECONDS)).isEqualTo(18);
        assertThat(queue.flush(5_000, 5_000)).isTrue();
        assertThat(reader.text()).startsWith("line 10\nline 11\n").endsWith("line 21\n");
        print(queue, "after\n");
        assertThat(queue.flush(5_000, 5_000)).isTrue();
        assertThat(reader.text()).endsWith("line 21\nafter\n");
        assertThat(queue.dropped()).isEqualTo(18);
    }

    @Test
    void whatWasWrittenBeforeTheEndArrivesAndAsWholeLines() throws Exception {
        Reader reader = new Reader();
        reader.reads.countDown();
        LineQueue queue = new LineQueue("test", reader, MAX_BYTES, missed::complete);

        print(queue, "one, ");
        print(queue, "two\nthree\nand an end without");

        assertThat(queue.flush(5_000, 5_000)).isTrue();
        assertThat(reader.text()).isEqualTo("one, two\nthree\nand an end without");
        assertThat(missed).isNotDone();
    }

    @Test
    void aReaderThatIsGoneStopsNobody() throws Exception {
        LineQueue queue = new LineQueue("test", new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        }, MAX_BYTES, missed::complete);

        print(queue, "lost\n");

        assertThat(queue.flush(5_000, 5_000)).isTrue();
        assertThat(queue.dropped()).isEqualTo(1);
        assertThatThrownBy(() -> queue.writeFully(() -> print(queue, "kept by its writer\n")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aWriterThatWaitsLosesNoLine() throws Exception {
        Reader reader = new Reader();
        LineQueue queue = new LineQueue("test", reader, MAX_BYTES, missed::complete);

        queue.writeFully(() -> {
            print(queue, "record\n".repeat(MAX_BYTES));
            reader.reads.countDown();
        });

        assertThat(reader.text()).hasLineCount(MAX_BYTES);
    }

    private static void print(LineQueue queue, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        queue.write(bytes, 0, bytes.length);
    }

    /** Reads nothing until it is told to. */
    private static final class Reader extends OutputStream {
        private final CountDownLatch reads = new CountDownLatch(1);
        private final ByteArrayOutputStream read = new ByteArrayOutputStream();

        @Override
        public void write(int b) {
            write(new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                reads.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            read.write(bytes, offset, length);
        }

        private String text() {
            return read.toString(StandardCharsets.UTF_8);
        }
    }
}
