package io.holdfast.client.internal.payload;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.module.SimpleModule;

/**
 * Creates the instances of Kotlin classes in payloads. Jackson's Kotlin module is not used, because it also renames properties, and the format
 * must not depend on the class path.
 */
final class KotlinInstantiators extends ValueInstantiators.Base {

    private static final String MARKER = "kotlin.jvm.internal.DefaultConstructorMarker";

    private KotlinInstantiators() {
    }

    static JacksonModule module() {
        return new SimpleModule(KotlinInstantiators.class.getName()) {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.addValueInstantiators(new KotlinInstantiators());
            }
        };
    }

    @Override
    public ValueInstantiator modifyValueInstantiator(DeserializationConfig config, BeanDescription.Supplier type,
            ValueInstantiator usual) {
        return usual instanceof StdValueInstantiator standard
                ? instanceField(type.getBeanClass()).<ValueInstantiator>map(field -> new Singleton(standard, field))
                        .orElseGet(() -> withDefaults(standard))
                : usual;
    }

    static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** An {@code object} keeps its instance in its own class, a companion object in the enclosing one. */
    private static Optional<Field> instanceField(Class<?> type) {
        if (!isKotlin(type)) {
            return Optional.empty();
        }
        return Stream.concat(Stream.of(type), Stream.ofNullable(type.getDeclaringClass()))
                .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type
                        && field.getName().equals(field.getDeclaringClass() == type ? "INSTANCE" : type.getSimpleName())
                        && field.trySetAccessible())
                .findFirst();
    }

    private static ValueInstantiator withDefaults(StdValueInstantiator usual) {
        if (usual.getWithArgsCreator() == null
                || !(usual.getWithArgsCreator().getMember() instanceof Constructor<?> primary)) {
            return usual;
        }
        return defaultsOf(primary).<ValueInstantiator>map(other -> new Defaults(usual, other)).orElse(usual);
    }

    /** The variant of a constructor that computes its default values. */
    static Optional<Constructor<?>> defaultsOf(Constructor<?> primary) {
        int count = primary.getParameterCount();
        int total = count + (count + Integer.SIZE - 1) / Integer.SIZE + 1;
        return Stream.of(primary.getDeclaringClass().getDeclaredConstructors())
                .filter(other -> other.getParameterCount() == total
                        && other.getParameterTypes()[total - 1].getName().equals(MARKER)
                        && Arrays.equals(other.getParameterTypes(), 0, count, primary.getParameterTypes(), 0, count)
                        && other.trySetAccessible())
                .findFirst();
    }

    /** Returns the one instance of an {@code object}, which Kotlin compares by identity. */
    private static final class Singleton extends StdValueInstantiator {

        private final Field instance;

        Singleton(StdValueInstantiator usual, Field instance) {
            super(usual);
            this.instance = instance;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            try {
                return instance.get(null);
            } catch (IllegalAccessException e) {
                return context.handleInstantiationProblem(getValueClass(), null, e);
            }
        }
    }

    /** Gives a field that a stored payload lacks the default value of its parameter. */
    private static final class Defaults extends StdValueInstantiator {

        /** Takes the parameters, one bit for each that is missing, and a marker. */
        private final Constructor<?> withDefaults;

        Defaults(StdValueInstantiator usual, Constructor<?> withDefaults) {
            super(usual);
            this.withDefaults = withDefaults;
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, SettableBeanProperty[] properties,
                PropertyValueBuffer buffer) {
            int[] missing = new int[withDefaults.getParameterCount() - properties.length - 1];
            for (int i = 0; i < properties.length; i++) {
                missing[i / Integer.SIZE] |= buffer.hasParameter(properties[i]) ? 0 : 1 << (i % Integer.SIZE);
            }
            Object[] arguments = Arrays.copyOf(buffer.getParameters(context, properties),
                    withDefaults.getParameterCount());
            for (int i = 0; i < missing.length; i++) {
                arguments[properties.length + i] = missing[i];
            }
            try {
                return withDefaults.newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                return context.handleInstantiationProblem(getValueClass(), arguments,
                        e.getCause() == null ? e : e.getCause());
            }
        }
    }
}
