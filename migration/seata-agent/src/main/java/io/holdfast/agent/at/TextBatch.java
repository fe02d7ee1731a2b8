package io.holdfast.agent.at;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/** The batch of a statement that is not prepared. */
final class TextBatch implements Input {

    /** Has only statements to which a text was added. */
    private static final Map<Object, TextBatch> BATCHES = Collections.synchronizedMap(new WeakHashMap<>());

    private final List<String> texts = new ArrayList<>();
    private boolean isBatch;

    static TextBatch of(Object statement) {
        TextBatch batch = BATCHES.get(statement);
        return batch == null ? new TextBatch() : batch;
    }

    static void add(Object statement, String sql) {
        BATCHES.computeIfAbsent(statement, unused -> new TextBatch()).texts.add(sql);
    }

    /** The one text that the client parses for the whole batch. */
    String joined() {
        return String.join("; ", texts);
    }

    @Override
    public boolean isBatch() {
        return isBatch;
    }

    @Override
    public boolean beginBatch() {
        isBatch = !texts.isEmpty();
        return isBatch;
    }

    @Override
    public void clearBatch() {
        texts.clear();
        isBatch = false;
    }

    @Override
    public void restore(Statement target) throws SQLException {
        if (isBatch) {
            target.clearBatch();
            for (String sql : texts) {
                target.addBatch(sql);
            }
        }
    }

    @Override
    public int[] executeSeparately(Statement proxy, Statement target) throws SQLException {
        int[] counts = new int[texts.size()];
        isBatch = false;
        try {
            for (int i = 0; i < counts.length; i++) {
                counts[i] = proxy.executeUpdate(texts.get(i));
            }
        } finally {
            isBatch = true;
        }
        return counts;
    }
}
