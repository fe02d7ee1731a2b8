package io.holdfast.examples.journal;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.examples.participant.OrderTicket;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Appends to the client's journal, one JSON object per line. Thread-safe. */
public final class JournalWriter implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final BufferedWriter file;

    public JournalWriter(Path path) throws IOException {
        file = Files.newBufferedWriter(path, StandardCharsets.UTF_8, StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Records that a request is about to be sent, with its contents, expected price and merchant. */
    public void placed(OrderTicket asked) {
        append(new JournalLine(JournalLine.Event.PLACED, asked.requestId(), OrderStatus.UNKNOWN, "", asked,
                System.currentTimeMillis()));
    }

    /** Records the outcome that the client saw. */
    public void responded(String requestId, OrderStatus status, String reason) {
        append(new JournalLine(JournalLine.Event.RESPONDED, requestId, status, reason, null,
                System.currentTimeMillis()));
    }

    /** Records the outcome that the client found out later. */
    public void resolved(String requestId, OrderStatus status, String reason) {
        append(new JournalLine(JournalLine.Event.RESOLVED, requestId, status, reason, null,
                System.currentTimeMillis()));
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }

    private synchronized void append(JournalLine line) {
        try {
            file.write(JSON.writeValueAsString(line));
            file.newLine();
            file.flush();
        } catch (IOException e) {
            // Without complete evidence a run proves nothing, so it has to stop.
            throw new UncheckedIOException("the client's journal cannot be written", e);
        }
    }
}
