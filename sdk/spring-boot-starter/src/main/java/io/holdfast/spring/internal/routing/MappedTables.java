package io.holdfast.spring.internal.routing;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.ibatis.builder.annotation.ProviderSqlSource;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.SqlSource;
import org.apache.ibatis.scripting.xmltags.SqlNode;
import org.apache.ibatis.session.Configuration;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** The words that stand where a table name does in the statements of MyBatis. Dynamic SQL has no text without arguments, so its parts are read. */
public final class MappedTables {

    private static final Pattern TABLE = Pattern
            .compile("(?i)\\b(?:from|into|update|join)\\s+[`\"]?(?:\\w+[`\"]?\\.[`\"]?)?(\\w+)");

    /** Stands for the names that a provider or a placeholder computes. */
    static final String UNKNOWN = "${}";
    private static final Pattern PLACEHOLDER = Pattern
            .compile("(?i)\\b(?:from|into|update|join)\\s+[`\"]?\\w*\\$\\{");

    private MappedTables() {
    }

    public static Set<String> of(Configuration configuration) {
        Set<String> tables = new HashSet<>();
        // The collection also has placeholders for ambiguous short names.
        for (Object statement : configuration.getMappedStatements().toArray()) {
            if (statement instanceof MappedStatement mapped) {
                add(mapped.getSqlSource(), tables);
            }
        }
        return tables;
    }

    private static void add(@Nullable Object part, Set<String> tables) {
        if (part instanceof String text) {
            TABLE.matcher(text).results().forEach(found -> tables.add(found.group(1)));
            if (PLACEHOLDER.matcher(text).find()) {
                tables.add(UNKNOWN);
            }
        } else if (part instanceof ProviderSqlSource) {
            tables.add(UNKNOWN);
        } else if (part instanceof Collection<?> parts) {
            parts.forEach(one -> add(one, tables));
        } else if (part instanceof SqlSource || part instanceof SqlNode) {
            ReflectionUtils.doWithFields(part.getClass(), field -> add(field.get(part), tables),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        }
    }
}
