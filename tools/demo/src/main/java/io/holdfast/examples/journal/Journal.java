package io.holdfast.examples.journal;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.examples.participant.OrderTicket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The journal of a finished run, read from its file. */
public final class Journal {
    /**
     * One request and its outcome, as the client saw it.
     *
     * @param asked the client's order
     * @param first the first outcome that the client saw
     * @param last  the last outcome that it saw
     */
    public record Entry(OrderTicket asked, OrderStatus first, OrderStatus last, String reason) {}

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Entry> byRequest = new LinkedHashMap<>();

    private Journal() {
    }

    /** Reads a journal. A malformed line is an error; it is never skipped. */
    public static Journal read(Path path) throws IOException {
        Journal journal = new Journal();
        for (String line : Files.readAllLines(path, StandardCharsets.UTF_8)) {
            journal.add(JSON.readValue(line, JournalLine.class));
        }
        return journal;
    }

    /** All requests in the order in which they were placed. */
    public Collection<Entry> entries() {
        return byRequest.values();
    }

    private void add(JournalLine line) throws IOException {
        Entry before = byRequest.get(line.requestId());
        switch (line.event()) {
            case PLACED -> {
                if (before != null) {
                    throw new IOException("the journal contains request " + line.requestId() + " twice");
                }
                OrderTicket asked = line.asked();
                if (asked == null) {
                    throw new IOException("the journal has no order details for request " + line.requestId());
                }
                byRequest.put(line.requestId(), new Entry(asked, OrderStatus.UNKNOWN, OrderStatus.UNKNOWN, ""));
            }
            case RESPONDED -> byRequest.put(line.requestId(),
                    new Entry(require(before, line).asked(), line.status(), line.status(), line.reason()));
            case RESOLVED -> {
                Entry status = require(before, line);
                byRequest.put(line.requestId(),
                        new Entry(status.asked(), status.first(), line.status(), line.reason()));
            }
        }
    }

    private static Entry require(@Nullable Entry before, JournalLine line)
            throws IOException {
        if (before == null) {
            throw new IOException("the journal mentions request " + line.requestId() + ", which was never placed");
        }
        return before;
    }
}
