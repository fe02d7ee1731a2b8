package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Hook;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bodies with which the controllers and router functions of Spring MVC respond. */
final class MvcBodies {

    private MvcBodies() {
    }

    /** The check runs once the response has its status, and before its body is written. The caller can commit as soon as that is flushed. */
    static Hook hook(Consumer<@Nullable Object> check) {
        return Hook.on(
                named(HandledExceptions.MVC + "mvc.method.annotation.AbstractMessageConverterMethodProcessor")
                        .or(named(
                                HandledExceptions.MVC + "function.DefaultEntityResponseBuilder$DefaultEntityResponse")),
                namedOneOf("writeWithMessageConverters", "writeEntityWithMessageConverters"), call -> {
                    check.accept(call.arguments()[0]);
                    return null;
                });
    }
}
