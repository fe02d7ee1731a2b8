package io.holdfast.agent.cache;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the analysis of SQL texts, which applications repeat. Thread-safe. */
public final class SqlCache<V> {

    /** Its result must be immutable. */
    @FunctionalInterface
    public interface Analysis<V> {
        V of(String sql, boolean isPostgres);
    }

    static final int MAX_TEXTS = 2_000;
    static final int MAX_CHARS = 4_096;

    private final Map<List<Object>, V> results = new ConcurrentHashMap<>();
    private final Analysis<V> analysis;

    public SqlCache(Analysis<V> analysis) {
        this.analysis = analysis;
    }

    public V get(String sql, boolean isPostgres) {
        List<Object> key = Arrays.asList(sql, isPostgres);
        V result = results.get(key);
        if (result == null) {
            result = analysis.of(sql, isPostgres);
            if (results.size() >= MAX_TEXTS) {
                results.clear();
            }
            if (sql.length() <= MAX_CHARS) {
                results.put(key, result);
            }
        }
        return result;
    }
}
