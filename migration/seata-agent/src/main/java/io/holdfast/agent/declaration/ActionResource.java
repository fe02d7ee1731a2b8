package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.setting.Waiver;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bean and the phase 2 methods of an action that this process implements. Thread-safe. */
final class ActionResource {

    private static final Pattern SPRING_PROXY = Pattern.compile("org\\.springframework\\.aop\\.framework\\.Advised");
    /** The names are constants of the application, which bounds the size. */
    private static final Map<String, ActionResource> BY_NAME = new ConcurrentHashMap<>();

    final Object bean;
    private final String name;
    private final List<Method> methods;
    private final List<String> misreadMethods;
    /** The parameters of phase 2 that come from the context, with their keys. */
    private final Map<Parameter, String> parameters = new HashMap<>();
    private volatile boolean sharesName;
    private volatile boolean sharesMethods;

    private ActionResource(Object resource) {
        name = (String) Members.get(resource, "getActionName");
        bean = unwrap(Members.get(resource, "getTargetBean"));
        methods = Stream.of("getCommitMethod", "getRollbackMethod", "getCompensationMethod")
                .filter(getter -> Members.has(resource, getter)).map(getter -> (Method) Members.get(resource, getter))
                .collect(Collectors.toList());
        misreadMethods = methods.stream()
                .filter(method -> !Results.suitsPhaseTwo(method.getReturnType()) || Spring.isAsynchronous(bean, method))
                .map(Method::getName).collect(Collectors.toList());
        methods.stream().flatMap(method -> Stream.of(method.getParameters()))
                .forEach(parameter -> Stream.of(parameter.getAnnotations())
                        .filter(Marker.PARAMETER::is)
                        .forEach(each -> parameters.put(parameter, ContextEntry.keyOf(each, ""))));
        sharesMethods = new HashSet<>(methods).size() < methods.size();
    }

    /** Problems surface at the call, so that the application can still start and complete its earlier branches. */
    static Completion register(Call call) {
        return () -> {
            Object resource = call.argument(0);
            if (call.failure() == null && Members.has(resource, "getActionName")
                    && Members.call(resource, "getTargetBean") != null) {
                add(new ActionResource(resource));
            }
        };
    }

    static Optional<ActionResource> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    @SuppressWarnings("ReferenceEquality")
    private static synchronized void add(ActionResource added) {
        if (Types.isGenerated(added.bean.getClass())) {
            return;
        }
        for (ActionResource known : BY_NAME.values()) {
            if (known.name.equals(added.name)) {
                known.sharesName |= known.bean != added.bean || !known.signatures().equals(added.signatures());
            } else if (known.bean == added.bean && !Collections.disjoint(known.signatures(), added.signatures())) {
                known.sharesMethods = true;
                added.sharesMethods = true;
            }
        }
        BY_NAME.putIfAbsent(added.name, added);
    }

    void requireOwnPhaseTwo() {
        if (sharesName) {
            throw new RefusedActionException(name, "shares its name with another bean or method. Give each its own");
        }
        if (sharesMethods) {
            RefusedActionException.throwUnless(Waiver.SHARED_METHODS, name,
                    "shares a phase 2 method. Give it methods of its own");
        }
        if (parameters.containsValue("")
                || parameters.keySet().stream().anyMatch(each -> each.getType().isPrimitive())) {
            throw new RefusedActionException(name,
                    "has a phase 2 parameter that the client cannot fill. Give each a name and a reference type");
        }
        if (!misreadMethods.isEmpty()) {
            throw new RefusedActionException(name, "has a phase 2 result that the client misreads. Make "
                    + misreadMethods.get(0) + " synchronous, and return void, boolean or TwoPhaseResult");
        }
    }

    /** For the final context of an action that has succeeded. */
    void requireParametersIn(Map<?, ?> context) {
        for (String key : parameters.values()) {
            if (!context.containsKey(key)) {
                throw new RefusedActionException(name,
                        "has no '" + key + "' in its context, so phase 2 would receive null."
                                + " Use the same name in both phases, or read an optional value from the context");
            }
        }
        parameters.forEach((parameter, key) -> {
            Object value = context.get(key);
            if (value != null && RoundTrip.changesAs(parameter.getType(), value)) {
                throw new RefusedActionException(name,
                        "loses the class of '" + key + "' in phase 2. Declare that class there");
            }
        });
    }

    private List<String> signatures() {
        return methods.stream().map(method -> method.getName() + Arrays.toString(method.getParameterTypes()))
                .collect(Collectors.toList());
    }

    private static Object unwrap(Object bean) {
        Object target = Types.inherits(bean.getClass(), SPRING_PROXY)
                ? Types.find("org.springframework.aop.framework.AopProxyUtils")
                        .map(proxies -> Members.call(proxies, "getSingletonTarget", bean)).orElse(null)
                : null;
        return target == null ? bean : unwrap(target);
    }
}
