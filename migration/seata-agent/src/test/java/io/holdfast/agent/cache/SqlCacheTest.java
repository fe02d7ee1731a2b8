package io.holdfast.agent.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SqlCacheTest {

    @Test
    void keepsABoundedNumberOfShortTextsPerDialect() {
        SqlCache<Object> cache = new SqlCache<>((sql, isPostgres) -> new Object());
        Object first = cache.get("select", true);
        assertThat(first).isSameAs(cache.get("select", true)).isNotSameAs(cache.get("select", false));
        IntStream.range(0, SqlCache.MAX_TEXTS).forEach(i -> cache.get("select " + i, true));
        assertThat(cache.get("select", true)).isNotSameAs(first);
        String text = " ".repeat(SqlCache.MAX_CHARS + 1);
        assertThat(cache.get(text, true)).isNotSameAs(cache.get(text, true));
    }
}
