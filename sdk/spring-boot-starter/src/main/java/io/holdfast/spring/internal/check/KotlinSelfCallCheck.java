package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Tcc;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.SelfCalls;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/** Check T11 for Kotlin classes and default methods, which the Java compiler does not see: a call of a {@link GlobalTransaction} method on {@code this}. */
final class KotlinSelfCallCheck {

    static final String CODE = "T11";

    private KotlinSelfCallCheck() {
    }

    static List<String> mistakes(Class<?> type) {
        boolean isKotlin = KotlinDetector.isKotlinType(type);
        if (!isKotlin && type.getInterfaces().length == 0) {
            return List.of();
        }
        List<Method> methods = List
                .of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        List<Method> transactions = methods.stream()
                .filter(method -> AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)).toList();
        ClassCode code = new ClassCode(type.getClassLoader());
        Map<String, List<ClassCode.Member>> callers = new LinkedHashMap<>();
        for (Method caller : transactions.isEmpty() ? List.<Method>of() : methods) {
            int modifiers = caller.getModifiers();
            if ((isKotlin || caller.isDefault()) && !transactions.contains(caller) && !Modifier.isPrivate(modifiers)
                    && !Modifier.isStatic(modifiers)) {
                callers.computeIfAbsent(name(caller), name -> new ArrayList<>())
                        .addAll(ownCalls(code, type, List.of(ClassCode.signature(caller))));
            }
        }
        if (isKotlin && !transactions.isEmpty()) {
            callers.put("an initializer", ownCalls(code, type,
                    code.methods(type).keySet().stream().filter(signature -> signature.startsWith("<init>")).toList()));
            callers.put("an inner class", callsOfInnerClasses(code, type, transactions));
        }
        List<String> mistakes = new ArrayList<>();
        callers.forEach((caller, calls) -> transactions.stream()
                .filter(called -> calls.stream().anyMatch(call -> invokes(call, called)))
                .forEach(called -> mistakes.add("[holdfast " + CODE + "] the call to " + name(called) + " in "
                        + caller + " bypasses the proxy and begins no transaction. Call it from another bean ("
                        + type.getName() + ")")));
        return mistakes;
    }

    /** If that code starts a transaction itself, its lambdas and helpers may run in it. */
    private static List<ClassCode.Member> ownCalls(ClassCode code, Class<?> type, List<String> signatures) {
        SelfCalls calls = new SelfCalls(code, type);
        return usesTcc(code.closure(type, signatures))
                ? calls.in(
                        signatures.stream().flatMap(signature -> Stream.ofNullable(code.methods(type).get(signature)))
                                .map(ClassCode.Body::withoutLambdas).toList())
                : calls.from(signatures);
    }

    /** Except those that a transaction creates, which run in it. */
    private static List<ClassCode.Member> callsOfInnerClasses(ClassCode code, Class<?> type,
            List<Method> transactions) {
        List<String> inTransactions = code.closure(type, transactions.stream().map(ClassCode::signature).toList())
                .stream().flatMap(body -> body.created().stream()).toList();
        return Stream.of(type.getDeclaredClasses())
                .filter(inner -> !Modifier.isStatic(inner.getModifiers()) && !inTransactions.contains(inner.getName()))
                .map(inner -> List.copyOf(code.methods(inner).values())).filter(bodies -> !usesTcc(bodies))
                .flatMap(bodies -> new SelfCalls(code, type).in(bodies).stream()).toList();
    }

    private static boolean usesTcc(List<ClassCode.Body> bodies) {
        return bodies.stream().anyMatch(body -> body.obtained().contains(Tcc.class.getName()));
    }

    static boolean usesTcc(ClassCode code, Class<?> type, Method caller) {
        return usesTcc(code.closure(type, List.of(ClassCode.signature(caller))));
    }

    /** As in the source: Kotlin appends a hash if the signature has a value class. */
    static String name(Method method) {
        return method.getName().replaceFirst("-.*", "");
    }

    /** A call that omits arguments goes through a generated method. */
    static boolean invokes(ClassCode.Member call, Method method) {
        return Stream.of(ClassCode.signature(method), method.getName() + "$default(")
                .anyMatch(call.signature()::startsWith);
    }
}
