package io.holdfast.client.internal.payload;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.module.SimpleValueInstantiators;

/** Gives a set or map the order in which its sender iterates over it, also if it is declared as a {@code HashSet} or {@code HashMap}. */
final class OrderedContainers extends SimpleValueInstantiators {

    private static final long serialVersionUID = 1L;
    private static final Map<Class<?>, Supplier<Object>> SUBCLASSES = Map.of(HashSet.class, LinkedHashSet::new,
            HashMap.class, LinkedHashMap::new);

    private OrderedContainers() {
    }

    static JacksonModule module() {
        // Jackson would sort a Map with enum keys.
        return new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                .addAbstractTypeMapping(Map.class, LinkedHashMap.class)
                .setValueInstantiators(new OrderedContainers());
    }

    @Override
    public ValueInstantiator modifyValueInstantiator(DeserializationConfig config, BeanDescription.Supplier type,
            ValueInstantiator standard) {
        Supplier<Object> subclass = SUBCLASSES.get(type.getBeanClass());
        return subclass == null ? standard : new ValueInstantiator.Delegating(standard) {
            private static final long serialVersionUID = 1L;

            @Override
            public Object createUsingDefault(DeserializationContext context) {
                return subclass.get();
            }
        };
    }
}
