package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Without {@code ParameterTypes}, the engine calls the method of the lowest class that declares its name, whatever the arguments are. */
final class Overloads {

    private Overloads() {
    }

    static void requireUnambiguous(Instance instance, EngineSettings settings) {
        for (Object state : ((Map<?, ?>) Members.get(instance.definition(), "getStates")).values()) {
            if (Members.has(state, "getServiceName") && sizeOf(Members.call(state, "getParameterTypes")) == 0) {
                Class<?> type = settings.typeOfService((String) Members.call(state, "getServiceName"));
                instance.review().require(type == null || countCandidates(type, state) <= 1,
                        Members.call(state, "getName") + ": its method is overloaded. Select one with ParameterTypes");
            }
        }
    }

    private static long countCandidates(Class<?> type, Object state) {
        Object name = Members.call(state, "getServiceMethod");
        int inputs = sizeOf(Members.call(state, "getInput"));
        Class<?> declared = type.getName().contains("CGLIB$$") ? type.getSuperclass() : type;
        List<Method> methods = Stream.of(declared.getMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == inputs)
                .collect(Collectors.toList());
        return methods.stream().filter(method -> methods.stream().noneMatch(other -> delegates(method, other)))
                .map(method -> Arrays.asList(method.getParameterTypes())).distinct().count();
    }

    /** Another kind of bridge only publishes the method of a package-private superclass. */
    private static boolean delegates(Method bridge, Method target) {
        return bridge.isBridge() && !target.isBridge() && IntStream.range(0, bridge.getParameterCount())
                .allMatch(i -> bridge.getParameterTypes()[i].isAssignableFrom(target.getParameterTypes()[i]));
    }

    private static int sizeOf(@Nullable Object list) {
        return list == null ? 0 : ((List<?>) list).size();
    }
}
