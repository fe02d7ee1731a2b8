package io.holdfast.client;

import java.lang.reflect.Method;

/** A method as a stack trace names it. For Holdfast's own modules. */
public record MethodName(String type, String method) {

    /** By the class that declares it. */
    public static MethodName of(Method method) {
        return new MethodName(method.getDeclaringClass().getName(), method.getName());
    }
}
