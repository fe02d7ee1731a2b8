package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** The rows that a query has returned between the steps of a workflow, for check P17. For one thread. */
public final class QueryResult {

    /** A larger result is not read again in each step. */
    public static final int MAX_ROWS = 1_000;
    private static final int MAX_DEPTH = 4;
    /** The fields of a library are not read. */
    private static final List<String> JSON_TREES = List.of("com.fasterxml.jackson.databind.node.",
            "tools.jackson.databind.node.");
    private static final String SIZE = "the number of rows";
    private static final String ORDER = "the order of rows";
    private static final String WHOLE = "the result";

    private final List<?> rows;
    private final List<Map<String, @Nullable Object>> original;

    /** @param fields those that the workflow may use */
    public QueryResult(List<?> rows, Set<Field> fields) {
        this.rows = new ArrayList<>(rows);
        this.original = values(rows, fields);
    }

    /** The rows in what a query method has returned. */
    public static List<?> rowsOf(@Nullable Object result) {
        if (result instanceof Iterable<?> all) {
            List<Object> rows = new ArrayList<>();
            all.forEach(rows::add);
            return rows;
        }
        return (result instanceof Optional<?> optional ? optional : Optional.ofNullable(result)).stream().toList();
    }

    /** What differs in the same query now. A value that the workflow has replaced in its own copy does not count. */
    public Optional<String> change(Supplier<List<?>> query, Set<Field> used) {
        List<Map<String, @Nullable Object>> stored = values(query.get(), used);
        if (stored.size() != rows.size()) {
            return Optional.of(SIZE);
        }
        List<String> names = unmodified(used).toList();
        return names.stream().filter(name -> !column(stored, name).equals(column(original, name))).findFirst()
                .or(() -> inOrder(stored, names).equals(inOrder(original, names))
                        ? Optional.empty()
                        : Optional.of(ORDER));
    }

    /** The position of a row may decide which one the workflow takes, or which step it belongs to. */
    private static List<List<Optional<Object>>> inOrder(List<Map<String, @Nullable Object>> rows, List<String> names) {
        return rows.stream()
                .map(row -> names.stream().sorted().map(name -> Optional.ofNullable(row.get(name))).toList())
                .toList();
    }

    /** The columns that the workflow has not replaced in its own copy. A new number is usually computed from the one that was read. */
    private Stream<String> unmodified(Set<Field> used) {
        List<Map<String, @Nullable Object>> own = values(rows, used);
        return own.stream().flatMap(row -> row.keySet().stream()).distinct()
                .filter(name -> column(own, name).equals(column(original, name))
                        || original.stream().anyMatch(row -> row.get(name) instanceof Number));
    }

    /** The number of rows and those columns, in a form that is the same in every process. */
    public Map<String, String> texts(Set<Field> used) {
        Map<String, String> texts = new TreeMap<>(Map.of(SIZE, Integer.toString(rows.size())));
        List<String> names = unmodified(used).toList();
        names.forEach(name -> texts.put(name, text(column(original, name))));
        if (rows.size() > 1) {
            texts.put(ORDER, text(inOrder(original, names)));
        }
        return texts;
    }

    /** Of a value from {@link #content}. */
    private static String text(@Nullable Object content) {
        if (content instanceof Optional<?> optional) {
            return text(optional.orElse(null));
        }
        if (content instanceof Map<?, ?> counts) {
            return counts.entrySet().stream().map(entry -> text(entry.getKey()) + "*" + entry.getValue()).sorted()
                    .toList().toString();
        }
        if (content instanceof List<?> items) {
            return items.stream().map(QueryResult::text).toList().toString();
        }
        // The text of a date depends on the time zone of the process.
        return content instanceof Date date ? Long.toString(date.getTime()) : String.valueOf(content);
    }

    private static Object column(List<Map<String, @Nullable Object>> rows, String name) {
        return counted(rows.stream().map(row -> Optional.ofNullable(row.get(name))));
    }

    private static List<Map<String, @Nullable Object>> values(List<?> rows, Set<Field> fields) {
        List<Map<String, @Nullable Object>> all = new ArrayList<>();
        for (Object row : rows) {
            Map<String, @Nullable Object> values = new HashMap<>();
            if (row == null || !hasOwnFields(row)) {
                values.put(WHOLE, content(row, 0));
            } else {
                fields.stream().filter(field -> field.getDeclaringClass().isInstance(row))
                        .forEach(field -> values.put("the property " + field.getName(), content(field, row, 0)));
            }
            all.add(values);
        }
        return all;
    }

    /** Otherwise the class files do not show what the workflow uses of it. */
    private static boolean hasOwnFields(Object value) {
        return !BeanUtils.isSimpleValueType(value.getClass()) && !value.getClass().isArray()
                && !Proxy.isProxyClass(value.getClass()) && !ReachableCode.isLibrary(value.getClass());
    }

    /** A copy that can be compared. It is null for what JPA manages, whose changes {@code EntitiesBetweenSteps} finds. */
    private static @Nullable Object content(@Nullable Object value, int depth) {
        if (value == null || BeanUtils.isSimpleValueType(value.getClass())) {
            return value instanceof BigDecimal number ? number.stripTrailingZeros() : value;
        }
        Class<?> type = value.getClass();
        if (JSON_TREES.stream().anyMatch(type.getName()::startsWith)) {
            return value.toString();
        }
        if (depth == MAX_DEPTH || isOfJpa(type)) {
            return null;
        }
        Stream<?> parts;
        if (Proxy.isProxyClass(type)) {
            // A projection of Spring Data.
            parts = Stream.of(type.getInterfaces()).filter(declared -> !ReachableCode.isLibrary(declared))
                    .flatMap(declared -> Stream.of(declared.getMethods()))
                    .filter(getter -> getter.getParameterCount() == 0 && Modifier.isAbstract(getter.getModifiers())
                            && getter.trySetAccessible())
                    .sorted(Comparator.comparing(Method::getName))
                    .<@Nullable Object>map(getter -> ReflectionUtils.invokeMethod(getter, value));
        } else if (value instanceof Map<?, ?> map) {
            return counted(map.entrySet().stream()
                    .map(entry -> Arrays.asList(entry.getKey(), content(entry.getValue(), depth + 1))));
        } else if (value instanceof Collection<?> items) {
            return counted(items.stream().map(item -> content(item, depth + 1)));
        } else if (value instanceof Optional<?> optional) {
            parts = optional.stream();
        } else if (type.isArray()) {
            parts = Stream.of(ObjectUtils.toObjectArray(value));
        } else {
            List<@Nullable Object> values = new ArrayList<>();
            ReflectionUtils.doWithFields(type, field -> values.add(content(field, value, depth + 1)),
                    field -> !ReachableCode.isLibrary(field.getDeclaringClass()) && !field.isSynthetic()
                            && !Modifier.isStatic(field.getModifiers()));
            return values;
        }
        return parts.map(part -> Optional.ofNullable(content(part, depth + 1))).toList();
    }

    private static @Nullable Object content(Field field, Object owner, int depth) {
        return field.trySetAccessible() ? content(ReflectionUtils.getField(field, owner), depth) : null;
    }

    private static boolean isOfJpa(Class<?> type) {
        return type.getName().startsWith("org.hibernate.") || type.getName().contains("$HibernateProxy")
                || MergedAnnotations.from(type).isPresent("jakarta.persistence.Entity");
    }

    private static Map<Optional<?>, Long> counted(Stream<?> values) {
        return values.<Optional<?>>map(Optional::ofNullable)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }
}
