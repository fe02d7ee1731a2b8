package io.holdfast.spring.internal.check;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Check T15 at start-up: a body sends a request with an effect through an HTTP client that cannot carry its transaction. */
final class UnjoinedClientCheck {

    static final String CODE = "T15";

    private static final String OTHER_LIBRARIES = "(java\\.net\\.http|okhttp3|retrofit2|cn\\.hutool\\.http|io\\.ktor\\.client"
            + "|org\\.apache\\.(http|hc)|org\\.eclipse\\.jetty\\.client|jakarta\\.ws\\.rs\\.client|kong\\.unirest)\\..*";
    private static final String EFFECT = "(?i:post|put|patch|delete)";
    /** Matches type#member, or the name of a created class or an annotation. */
    private static final Pattern OTHER_REQUEST = Pattern.compile(
            OTHER_LIBRARIES + "(#(create|get)?" + EFFECT + "|\\.(Http)?" + EFFECT + "|\\$Builder#method)"
                    + "|io\\.ktor\\.http\\..*#get" + EFFECT + "|javax?\\.net\\..*URLConnection#setDoOutput");
    private static final Pattern SPRING_REQUEST = Pattern.compile("org\\.springframework\\.(web\\..*((Client|Template"
            + "|Operations|ExtensionsKt)#" + EFFECT + ".*|\\." + EFFECT + "Exchange)|http\\.(HttpMethod|RequestEntity)#"
            + EFFECT + ")");
    private static final Pattern NEW_SPRING_CLIENT = Pattern.compile("org\\.springframework\\.(web\\..*"
            + "(\\.(Rest|Web)Client#(create|builder)|\\.RestTemplate)|boot\\..*\\.RestTemplateBuilder"
            // That removes the interceptor of Holdfast.
            + "|.*#setInterceptors)");
    /** The types of fields that may hold a client, besides the interfaces of the application. */
    private static final Pattern HOLDER = Pattern
            .compile("org\\.springframework\\.web\\..*|kotlin\\.Lazy|java\\.util\\..*Map");
    /** The generic types of fields that give a client which start-up may not have seen. */
    private static final Pattern SUPPLIER = Pattern
            .compile("(kotlin\\.jvm\\.functions|java\\.util\\.(function|concurrent\\.atomic))"
                    + "\\..*org\\.springframework\\.web\\.[\\w.]*(Client|Template)>");
    private static final Set<String> CARRYING = Set.of("send", "headers");

    private UnjoinedClientCheck() {
    }

    /**
     * @param method the body, or the one that passes it as a lambda
     * @throws WrongSetupException if it does
     */
    static void verify(ReachableCode code, Method method, CodeRegion body) {
        if (body.calls().stream()
                .anyMatch(call -> call.type() == TransactionContext.class && CARRYING.contains(call.methodName()))) {
            return;
        }
        Optional<String> use = find(body, OTHER_REQUEST)
                .or(() -> find(body, SPRING_REQUEST).flatMap(request -> newSpringClient(code, method, body)));
        if (use.isPresent() && !new IndependentCode(code, method).has(UnjoinedClientCheck::sendsRequest)) {
            throw new WrongSetupException(
                    "[holdfast " + CODE + "] " + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                            + " sends a request with a client that does not propagate the transaction ("
                            + use.get().replace('#', '.') + "). The changes in the called service would remain after"
                            + " a cancellation.",
                    "Declare the Spring HTTP client as a bean, or build it from an injected builder; static,"
                            + " replaced and lazily created clients are not instrumented. Add interceptors instead"
                            + " of replacing them. With other clients, use TransactionContext.current().send. If the"
                            + " effect should remain, run the call in TransactionContext.independently, or disable"
                            + " the check:\n\n" + CheckSwitches.SETTING + "=" + CODE);
        }
    }

    private static boolean sendsRequest(CodeRegion region) {
        return find(region, OTHER_REQUEST).or(() -> find(region, SPRING_REQUEST)).isPresent();
    }

    /** In the body, or in the classes from which it takes a client that start-up has not reached. */
    private static Optional<String> newSpringClient(ReachableCode code, Method method, CodeRegion body) {
        Stream<CodeRegion> initializers = body.fields().flatMap(member -> code.field(member).stream())
                .filter(UnjoinedClientCheck::mayHoldClient).map(Field::getDeclaringClass).distinct()
                .filter(owner -> !isHeldByBean(owner, code, body))
                .map(owner -> code.regionOf(owner, signature -> signature.startsWith("<")));
        Stream<CodeRegion> assignedLater = code.fieldsOf(method, Object.class).stream()
                .filter(used -> used.owner() != null && mayHoldClient(used.field())
                        && (used.value() == null || Modifier.isVolatile(used.field().getModifiers())))
                .map(used -> code.regionOf(used.field().getDeclaringClass(), signature -> !signature.startsWith("<")));
        Stream<CodeRegion> suppliers = body.fields().flatMap(member -> code.field(member).stream())
                .filter(field -> SUPPLIER.matcher(field.getGenericType().getTypeName()).matches())
                .map(field -> code.regionOf(field.getDeclaringClass(), signature -> true));
        return Stream.of(Stream.of(body), initializers, assignedLater, suppliers).flatMap(regions -> regions)
                .flatMap(region -> find(region, NEW_SPRING_CLIENT).stream()).findFirst();
    }

    private static boolean mayHoldClient(Field field) {
        Class<?> type = field.getType();
        return HOLDER.matcher(type.getName()).matches() || type.isInterface() && !ReachableCode.isLibrary(type);
    }

    /** {@code JoinedClients} reaches the fields of such a class. */
    private static boolean isHeldByBean(Class<?> owner, ReachableCode code, CodeRegion body) {
        return code.isBeanType(owner) || body.calls().stream().anyMatch(call -> owner.isInstance(call.receiver()));
    }

    private static Optional<String> find(CodeRegion region, Pattern use) {
        return Stream.of(region.calls().stream().flatMap(UnjoinedClientCheck::uses), region.created(),
                region.fields().map(field -> field.owner() + "#" + field.signature()))
                .flatMap(uses -> uses).filter(use.asMatchPredicate()).findFirst();
    }

    private static Stream<String> uses(Call call) {
        return Stream.concat(Stream.of(call.type().getName() + "#" + call.methodName()),
                call.type().isInterface() || Proxy.isProxyClass(call.type())
                        ? WritingCalls.annotations(call).stream().map(Class::getName)
                        : Stream.empty());
    }
}
