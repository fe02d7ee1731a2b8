package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.QueryResult;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Slice;
import org.springframework.data.domain.Window;
import org.springframework.data.projection.TargetAware;
import org.springframework.data.util.Streamable;
import org.springframework.util.ReflectionUtils;

/** Finds the objects in the result of a repository that may be entities. Loaded only if Spring Data is present. */
public final class RepositoryRows {

    private static final ClassValue<List<Field>> REFERENCES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, fields::add, field -> !Modifier.isStatic(field.getModifiers())
                    && field.getType().getClassLoader() != null && field.trySetAccessible());
            return fields;
        }
    };

    private RepositoryRows() {
    }

    /** The rows, and what their projections refer to. */
    public static List<@Nullable Object> in(@Nullable Object result) {
        List<@Nullable Object> found = new ArrayList<>();
        // Any other Iterable may be readable only once.
        if (!(result instanceof Iterable) || result instanceof Collection || result instanceof Streamable) {
            QueryResult.rowsOf(result).forEach(row -> add(row, found));
        }
        return found;
    }

    /** A result of the same kind with other rows. An unknown kind of container, and a projection, stay as they are. */
    public static @Nullable Object map(@Nullable Object result, UnaryOperator<Object> replacement) {
        if (result instanceof Optional<?> row) {
            return row.map(replacement);
        }
        if (result instanceof Slice<?> page) {
            return page.map(replacement);
        }
        if (result instanceof Window<?> window) {
            return window.map(replacement);
        }
        if (result instanceof List || result instanceof Set) {
            Collection<@Nullable Object> rows = result instanceof List ? new ArrayList<>() : new LinkedHashSet<>();
            ((Collection<?>) result).forEach(row -> rows.add(map(row, replacement)));
            return rows;
        }
        return result == null ? null : replacement.apply(result);
    }

    private static void add(@Nullable Object row, List<@Nullable Object> found) {
        if (row instanceof TargetAware projection) {
            add(projection.getTarget(), found);
        } else if (row instanceof Object[] columns) {
            found.addAll(Arrays.asList(columns));
        } else if (row instanceof Map<?, ?> columns) {
            found.addAll(columns.values());
        } else if (row != null) {
            found.add(row);
            if (!(row instanceof HibernateProxy)) {
                REFERENCES.get(row.getClass()).forEach(field -> found.add(ReflectionUtils.getField(field, row)));
            }
        }
    }
}
