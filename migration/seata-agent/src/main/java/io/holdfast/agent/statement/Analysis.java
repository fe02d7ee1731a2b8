package io.holdfast.agent.statement;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the text of a statement reveals. Immutable. */
final class Analysis {

    private static final int MAX_CACHED = 2_000;
    private static final int MAX_CACHED_CHARS = 4_096;
    private static final Map<List<Object>, Analysis> CACHE = new ConcurrentHashMap<>();

    final Effect effect;
    final Set<String> calledNames;

    private Analysis(SqlText text) {
        effect = Effects.of(text);
        calledNames = text.calledNames();
    }

    static Analysis of(String sql, boolean isPostgres) {
        List<Object> key = Arrays.asList(sql, isPostgres);
        Analysis analysis = CACHE.get(key);
        if (analysis == null) {
            analysis = new Analysis(new SqlText(sql, isPostgres));
            if (CACHE.size() >= MAX_CACHED) {
                CACHE.clear();
            }
            if (sql.length() <= MAX_CACHED_CHARS) {
                CACHE.put(key, analysis);
            }
        }
        return analysis;
    }
}
