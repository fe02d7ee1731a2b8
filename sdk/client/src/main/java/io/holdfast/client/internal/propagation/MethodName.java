package io.holdfast.client.internal.propagation;

import java.lang.reflect.Method;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A method as a stack trace names it. */
public record MethodName(String type, String method) {

    static final String LAMBDA_PREFIX = "lambda$";
    private static final Pattern GENERATED = Pattern.compile("([^$]+(?:\\$\\p{Lu}[^$]*)*)\\$(\\p{Ll}[^$]*)\\$.*\\d");

    /** By the class that declares it. */
    public static MethodName of(Method method) {
        return new MethodName(method.getDeclaringClass().getName(), method.getName());
    }

    /** The method in which a lambda is written: javac names one in {@code order} {@code lambda$order$0}. Other names are unchanged. */
    public static String enclosing(String method) {
        int end = method.lastIndexOf('$');
        return method.startsWith(LAMBDA_PREFIX) && end > LAMBDA_PREFIX.length()
                ? method.substring(LAMBDA_PREFIX.length(), end)
                : method;
    }

    /** The function in which a class of Kotlin is written: it names a lambda or an inlined copy {@code Orders$order$1}. Null for other classes. */
    static @Nullable MethodName around(String generatedClass) {
        Matcher parts = GENERATED.matcher(generatedClass);
        return parts.matches() ? new MethodName(parts.group(1), parts.group(2)) : null;
    }
}
