package io.holdfast.client.internal.payload;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.stream.Stream;

/** The classes that have an annotation of an object-relational mapper, on themselves or on a field. */
public final class EntityTypes {

    private static final Set<String> ANNOTATIONS = Set.of("Entity", "Table", "TableName", "Document", "TableId",
            "TableField", "TableLogic");
    private static final ClassValue<Boolean> IS_ENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass();
            return isAnnotated(type)
                    || Stream.of(type.getDeclaredFields())
                            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()) && isAnnotated(field))
                    || parent != null && includes(parent);
        }
    };

    private EntityTypes() {
    }

    public static boolean includes(Class<?> type) {
        return IS_ENTITY.get(type);
    }

    private static boolean isAnnotated(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(annotation -> ANNOTATIONS.contains(annotation.annotationType().getSimpleName()));
    }
}
