package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Seata;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.bytebuddy.description.type.TypeDefinition;
import org.jspecify.annotations.Nullable;

/** Questions about classes that the agent cannot link to. Thread-safe. */
final class Types {

    /** They contain none of Seata's annotations. Parsing them would only delay the start. */
    private static final Pattern LIBRARIES = Pattern.compile("(javax?|jakarta|jdk|sun|kotlin|reactor|io\\.netty"
            + "|ch\\.qos|com\\.(sun|mysql|fasterxml|google\\.common|alibaba\\.(druid|fastjson2?|nacos))"
            + "|org\\.(springframework|hibernate|postgresql|apache\\.(catalina|tomcat|ibatis|commons)))\\.");

    private static final ClassValue<Boolean> GENERATED = new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            // Spring can generate its proxies at build time, and then they have class files.
            return type.getName().contains("CGLIB$$")
                    || type.getResource("/" + type.getName().replace('.', '/') + ".class") == null;
        }
    };

    private Types() {
    }

    static boolean isLibrary(String name) {
        return LIBRARIES.matcher(name).lookingAt();
    }

    /** Whether it is a proxy or an RPC stub, whose methods only forward calls. */
    static boolean isGenerated(Class<?> type) {
        return GENERATED.get(type);
    }

    /** Whether the name of the type or of a supertype matches. */
    static boolean inherits(@Nullable Class<?> type, Pattern names) {
        return type != null && (names.matcher(type.getName()).matches() || inherits(type.getSuperclass(), names)
                || Stream.of(type.getInterfaces()).anyMatch(each -> inherits(each, names)));
    }

    /** Finds a class among the dependencies of the client. */
    static Optional<Class<?>> find(String name) {
        try {
            return Optional.of(Class.forName(name, false, Seata.context().getClassLoader()));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** The type, its superclasses, and then its interfaces. */
    static List<TypeDefinition> hierarchyOf(TypeDefinition type) {
        List<TypeDefinition> found = new ArrayList<>();
        type.forEach(found::add);
        for (int i = 0; i < found.size(); i++) {
            found.addAll(found.get(i).getInterfaces());
        }
        return found;
    }

    static List<Field> instanceFieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Stream.of(each.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                    .forEach(fields::add);
        }
        return fields;
    }
}
