package io.holdfast.spring.internal.routing;

import java.lang.reflect.Field;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The sharding values and the data source that the calling thread has given to the {@code HintManager} of ShardingSphere, which cannot list them. Thread-safe. */
public final class ShardingHints implements Supplier<String> {

    public static final String MANAGER = "org.apache.shardingsphere.infra.hint.HintManager";

    /** Not every version has this hint. */
    private static final String DATA_SOURCE = "dataSourceName";

    private final ThreadLocal<?> holder;

    public ShardingHints() {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(
                ClassUtils.resolveClassName(MANAGER, ShardingHints.class.getClassLoader()), "HINT_MANAGER_HOLDER"),
                "this version of ShardingSphere does not expose its hints");
        ReflectionUtils.makeAccessible(field);
        holder = (ThreadLocal<?>) Objects.requireNonNull(ReflectionUtils.getField(field, null));
    }

    @Override
    public String get() {
        Object hints = holder.get();
        if (hints == null) {
            return "{}{}";
        }
        DirectFieldAccessor fields = new DirectFieldAccessor(hints);
        return String.valueOf(fields.getPropertyValue("databaseShardingValues"))
                + fields.getPropertyValue("tableShardingValues") + (fields.isReadableProperty(DATA_SOURCE)
                        ? Objects.toString(fields.getPropertyValue(DATA_SOURCE), "")
                        : "");
    }
}
