package io.holdfast.spring.internal.analysis;

import java.util.stream.Stream;

/** Lists a type and all its superclasses and interfaces, depth first. */
public final class Supertypes {

    private Supertypes() {
    }

    public static Stream<Class<?>> of(Class<?> type) {
        return Stream.concat(Stream.of(type),
                Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(Supertypes::of));
    }
}
