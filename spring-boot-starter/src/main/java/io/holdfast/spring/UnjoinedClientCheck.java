package io.holdfast.spring;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.ReachableCode.Call;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Check T15 at start-up: a body sends a request with an effect through an HTTP client that cannot carry its transaction. */
final class UnjoinedClientCheck {

    static final String CODE = "T15";

    private static final String OTHER_LIBRARIES = "(java\\.net\\.http|okhttp3|retrofit2|cn\\.hutool\\.http|io\\.ktor\\.client"
            + "|org\\.apache\\.(http|hc)|org\\.eclipse\\.jetty\\.client|jakarta\\.ws\\.rs\\.client)\\..*";
    private static final String EFFECT = "(?i:post|put|patch|delete)";
    /** Matches type#method, or the name of a created class or an annotation. */
    private static final Pattern OTHER_REQUEST = Pattern.compile(
            OTHER_LIBRARIES + "(#(create|get)?" + EFFECT + "|\\.(Http)?" + EFFECT + ")|io\\.ktor\\.http\\..*#get"
                    + EFFECT);
    private static final Pattern SPRING_REQUEST = Pattern
            .compile("org\\.springframework\\.web\\..*(Client|Template|Operations)#" + EFFECT + ".*");
    private static final Pattern NEW_SPRING_CLIENT = Pattern.compile("org\\.springframework\\.web\\..*"
            + "(\\.(Rest|Web)Client#(create|builder)|\\.RestTemplate)");
    private static final Set<String> DELIBERATE = Set.of("send", "headers", "independently");

    private UnjoinedClientCheck() {
    }

    /** @throws WrongSetupException if it does */
    static void verify(ReachableCode code, Method body) {
        List<Call> calls = code.from(body);
        if (calls.stream()
                .anyMatch(call -> call.type() == TransactionContext.class && DELIBERATE.contains(call.methodName()))) {
            return;
        }
        List<String> uses = Stream.concat(calls.stream().flatMap(UnjoinedClientCheck::uses),
                code.createdBy(body).stream()).toList();
        boolean hasSpringRequest = uses.stream().anyMatch(SPRING_REQUEST.asMatchPredicate());
        for (String use : uses) {
            if (OTHER_REQUEST.matcher(use).matches() || hasSpringRequest && NEW_SPRING_CLIENT.matcher(use).matches()) {
                throw new WrongSetupException("[holdfast " + CODE + "] " + body.getDeclaringClass().getSimpleName()
                        + "." + body.getName() + " sends a request with a client that does not carry the transaction ("
                        + use.replace('#', '.') + "). The called service would keep its effect after a cancel.",
                        "Use a client that is a bean or a field of one, or TransactionContext.current().send. If the"
                                + " effect is meant to remain, run it in TransactionContext.independently, or switch"
                                + " the check off:\n\n" + DeclarationChecks.SETTING + "=" + CODE);
            }
        }
    }

    private static Stream<String> uses(Call call) {
        return Stream.concat(Stream.of(call.type().getName() + "#" + call.methodName()),
                call.type().isInterface() || Proxy.isProxyClass(call.type())
                        ? WritingCalls.annotations(call).stream().map(Class::getName)
                        : Stream.empty());
    }
}
