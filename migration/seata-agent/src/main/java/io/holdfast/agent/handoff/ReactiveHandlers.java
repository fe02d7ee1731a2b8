package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses the requests of a transaction in Spring WebFlux, whose handlers have no thread that could keep the xid. A gateway's routes pass. */
final class ReactiveHandlers {

    private static final String WEBFLUX = "org.springframework.web.reactive.";

    private ReactiveHandlers() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(Hook.on(
                namedOneOf(WEBFLUX + "result.method.annotation.RequestMappingHandlerAdapter",
                        WEBFLUX + "function.server.support.HandlerFunctionAdapter",
                        WEBFLUX + "function.server.RouterFunctions$RouterFunctionWebHandler"),
                named("handle"), ReactiveHandlers::check));
    }

    private static @Nullable Completion check(Call call) {
        Object headers = Members.get(Members.get(call.argument(0), "getRequest"), "getHeaders");
        Optional<String> xid = Stream.of(HttpRule.XID, RequestMarker.HEADER)
                .map(name -> (String) Members.call(headers, "getFirst", name))
                .filter(value -> value != null && !value.isEmpty()).findFirst();
        if (!xid.isPresent() || Waiver.REACTIVE_HANDLERS.isSet()) {
            return null;
        }
        String reason = "a WebFlux handler would run without the xid of its request, so its writes would survive a rollback."
                + " Use Spring MVC, or call it with Seata's propagation NOT_SUPPORTED. If the handlers of this application only"
                + " read, or bind the xid around each blocking write, set " + Waiver.REACTIVE_HANDLERS.property();
        Veto.cast(xid.get(), reason);
        throw new IllegalStateException(Veto.refuse(reason));
    }
}
