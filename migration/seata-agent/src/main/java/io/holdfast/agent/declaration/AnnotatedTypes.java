package io.holdfast.agent.declaration;

import io.holdfast.agent.cache.Recent;
import net.bytebuddy.description.type.TypeDefinition;
import net.bytebuddy.description.type.TypeDescription;
import org.jspecify.annotations.Nullable;

/** Selects the classes that have or inherit one of the client's annotations, as they load. Thread-safe. */
final class AnnotatedTypes {

    private static final Recent<Boolean> PLAIN = new Recent<>();

    private AnnotatedTypes() {
    }

    static boolean contains(TypeDescription type) {
        try {
            return !type.getName().contains("CGLIB$$") && isAnnotated(type);
        } catch (RuntimeException e) {
            // A supertype has no class file: the class is generated, or cannot load.
            return false;
        }
    }

    static boolean contains(Class<?> loaded) {
        try {
            return PLAIN.get(loaded.getName()) == null && contains(TypeDescription.ForLoadedType.of(loaded));
        } catch (LinkageError e) {
            // A method mentions a missing class, so the client cannot read the annotations either.
            return false;
        }
    }

    private static boolean isAnnotated(TypeDescription type) {
        if (Types.isLibrary(type.getName())) {
            return false;
        }
        if (Marker.isAnyOn(type) || type.getDeclaredMethods().stream().anyMatch(Marker::isAnyOn)
                || isAnnotatedParent(type.getSuperClass())
                || type.getInterfaces().asErasures().stream().anyMatch(AnnotatedTypes::isAnnotatedParent)) {
            return true;
        }
        PLAIN.add(type.getName(), true);
        return false;
    }

    private static boolean isAnnotatedParent(@Nullable TypeDefinition parent) {
        return parent != null && PLAIN.get(parent.asErasure().getName()) == null && isAnnotated(parent.asErasure());
    }
}
