package io.holdfast.agent.hook;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/** The code that Byte Buddy copies into each intercepted method, where its assignments to parameters take effect. */
@SuppressWarnings({"UnusedVariable", "NullAway"})
final class CallAdvice {

    /** The index of the hook. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Index {
    }

    private CallAdvice() {
    }

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(@Index int hook, @Advice.This(optional = true) Object target, @Advice.Origin Class<?> type,
            @Advice.Origin("#m") String name, @Advice.Origin("#d") String descriptor,
            @Advice.AllArguments(readOnly = false, typing = Typing.DYNAMIC) Object[] arguments,
            @Advice.Local("call") Call call) throws Exception {
        call = new Call(target, type, name, descriptor, arguments);
        boolean isSkipped = call.enter(hook);
        arguments = call.arguments();
        return isSkipped;
    }

    @Advice.OnMethodExit(onThrowable = Throwable.class)
    static void exit(@Advice.Local("call") Call call,
            @Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object result,
            @Advice.Thrown(readOnly = false) Throwable failure) throws Exception {
        call.exit(result, failure);
        result = call.result();
        failure = call.failure();
    }
}
