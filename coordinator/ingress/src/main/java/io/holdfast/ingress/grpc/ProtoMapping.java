package io.holdfast.ingress.grpc;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.ingress.view.RestOnly;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a view record into a protobuf message by the names of its components: {@code whyStuck} fills {@code why_stuck}, and the time
 * {@code createdAt} fills {@code created_unix_millis}. The components of an unwrapped record fill the same message, unless it has a field for
 * that record. Thread-safe.
 */
final class ProtoMapping {

    private final List<Binding> bindings = new ArrayList<>();

    /**
     * @param field  null for an unwrapped record
     * @param nested null unless the values are records
     */
    private record Binding(Method accessor, @Nullable FieldDescriptor field, @Nullable ProtoMapping nested) {}

    /** @throws IllegalArgumentException if the message has no field for a component that is not {@link RestOnly} */
    ProtoMapping(Class<?> view, Descriptor message) {
        for (RecordComponent component : view.getRecordComponents()) {
            if (!component.getAccessor().isAnnotationPresent(RestOnly.class)) {
                bindings.add(bind(component, message));
            }
        }
    }

    private static Binding bind(RecordComponent component, Descriptor message) {
        Method accessor = component.getAccessor();
        FieldDescriptor field = message.findFieldByName(fieldName(component));
        if (field == null && accessor.isAnnotationPresent(JsonUnwrapped.class)) {
            return new Binding(accessor, null, new ProtoMapping(component.getType(), message));
        }
        if (field == null) {
            throw new IllegalArgumentException(
                    component.getDeclaringRecord().getSimpleName() + "." + component.getName()
                            + " needs the field " + fieldName(component) + " in message " + message.getName()
                            + ", or @RestOnly");
        }
        Class<?> type = component.getGenericType() instanceof ParameterizedType list
                ? (Class<?>) list.getActualTypeArguments()[0]
                : component.getType();
        return new Binding(accessor, field, type.isRecord() ? new ProtoMapping(type, field.getMessageType()) : null);
    }

    private static String fieldName(RecordComponent component) {
        String name = component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
        return component.getType() == Instant.class ? name.replaceFirst("_at$", "") + "_unix_millis" : name;
    }

    /** The fields that are filled, including those of nested messages. */
    Stream<FieldDescriptor> fields() {
        return bindings.stream().flatMap(binding -> Stream.concat(Stream.ofNullable(binding.field),
                Stream.ofNullable(binding.nested).flatMap(ProtoMapping::fields)));
    }

    <B extends Message.Builder> B copy(Object view, B to) {
        for (Binding binding : bindings) {
            Object value = read(binding.accessor, view);
            if (value != null) {
                set(binding, value, to);
            }
        }
        return to;
    }

    private static @Nullable Object read(Method accessor, Object view) {
        try {
            return accessor.invoke(view);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + accessor, e);
        }
    }

    private static void set(Binding binding, Object value, Message.Builder to) {
        FieldDescriptor field = binding.field;
        if (field == null) {
            Objects.requireNonNull(binding.nested).copy(value, to);
        } else if (value instanceof Map<?, ?> entries) {
            List<FieldDescriptor> parts = field.getMessageType().getFields();
            entries.forEach((key, text) -> to.addRepeatedField(field,
                    to.newBuilderForField(field).setField(parts.get(0), key).setField(parts.get(1), text).build()));
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> to.addRepeatedField(field, convert(element, field, binding.nested, to)));
        } else {
            to.setField(field, convert(value, field, binding.nested, to));
        }
    }

    private static Object convert(Object value, FieldDescriptor field, @Nullable ProtoMapping nested,
            Message.Builder to) {
        return switch (value) {
            case Record view -> Objects.requireNonNull(nested).copy(view, to.newBuilderForField(field)).build();
            case Instant time -> time.toEpochMilli();
            case Enum<?> constant -> field.getJavaType() == FieldDescriptor.JavaType.ENUM
                    ? ProtoEnum.valueOf(field.getEnumType(), constant)
                    : ApiJson.name(constant);
            default -> value;
        };
    }
}
