package io.holdfast.client;

import java.lang.reflect.Constructor;
import java.util.Arrays;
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
 * Gives a field that a stored payload lacks the default value of its Kotlin parameter. Jackson's Kotlin module is not used, because it also
 * renames properties, and the format must not depend on the class path.
 */
final class KotlinDefaults extends StdValueInstantiator {

    private static final String MARKER = "kotlin.jvm.internal.DefaultConstructorMarker";

    /** Takes the parameters, one bit for each that is missing, and a marker. */
    private final Constructor<?> withDefaults;

    private KotlinDefaults(StdValueInstantiator usual, Constructor<?> withDefaults) {
        super(usual);
        this.withDefaults = withDefaults;
    }

    static JacksonModule module() {
        return new SimpleModule(KotlinDefaults.class.getName()) {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.addValueInstantiators(new ValueInstantiators.Base() {
                    @Override
                    public ValueInstantiator modifyValueInstantiator(DeserializationConfig config,
                            BeanDescription.Supplier type, ValueInstantiator usual) {
                        return around(usual);
                    }
                });
            }
        };
    }

    private static ValueInstantiator around(ValueInstantiator usual) {
        if (!(usual instanceof StdValueInstantiator standard && usual.getWithArgsCreator() != null
                && usual.getWithArgsCreator().getMember() instanceof Constructor<?> primary)) {
            return usual;
        }
        int count = primary.getParameterCount();
        int total = count + (count + Integer.SIZE - 1) / Integer.SIZE + 1;
        return Stream.of(primary.getDeclaringClass().getDeclaredConstructors())
                .filter(other -> other.getParameterCount() == total
                        && other.getParameterTypes()[total - 1].getName().equals(MARKER)
                        && Arrays.equals(other.getParameterTypes(), 0, count, primary.getParameterTypes(), 0, count)
                        && other.trySetAccessible())
                .findFirst().<ValueInstantiator>map(other -> new KotlinDefaults(standard, other)).orElse(usual);
    }

    @Override
    public Object createFromObjectWith(DeserializationContext context, SettableBeanProperty[] properties,
            PropertyValueBuffer buffer) {
        int[] missing = new int[withDefaults.getParameterCount() - properties.length - 1];
        for (int i = 0; i < properties.length; i++) {
            missing[i / Integer.SIZE] |= buffer.hasParameter(properties[i]) ? 0 : 1 << (i % Integer.SIZE);
        }
        Object[] arguments = Arrays.copyOf(buffer.getParameters(context, properties), withDefaults.getParameterCount());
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
