package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The methods that wait for a response and decode it, whichever client sends their request. Confined to one thread. */
final class BlockingCalls {

    private static final String WEB = "org.springframework.web.client.";
    private static final ThreadLocal<BlockingCalls> CURRENT = ThreadLocal.withInitial(BlockingCalls::new);

    /** Those of the outermost method. An interceptor can make further calls. */
    private final List<Caller> callers = new ArrayList<>();
    private int depth;

    private BlockingCalls() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(named("org.springframework.http.client.AbstractClientHttpRequest"), named("execute"),
                        BlockingCalls::enter),
                Hook.on(namedOneOf(WEB + "RestTemplate", WEB + "DefaultRestClient$DefaultRequestBodyUriSpec",
                        "feign.SynchronousMethodHandler"),
                        namedOneOf("doExecute", "exchangeInternal", "executeAndDecode"),
                        BlockingCalls::enter),
                Hook.on(named("io.grpc.stub.ClientCalls"), namedOneOf("blockingUnaryCall", "blockingV2UnaryCall"),
                        BlockingCalls::enter),
                // It can follow the end of the exchange.
                Hook.on(named(WEB + "DefaultRestClient"), named("readWithMessageConverters"),
                        call -> () -> CURRENT.get().conclude(call, 0)));
    }

    static boolean isEntered() {
        return CURRENT.get().depth > 0;
    }

    static void note(Caller caller) {
        BlockingCalls thread = CURRENT.get();
        if (thread.depth > 0) {
            thread.callers.add(caller);
        }
    }

    private static Completion enter(Call call) {
        BlockingCalls thread = CURRENT.get();
        if (thread.depth++ == 0) {
            thread.callers.clear();
        }
        int first = thread.callers.size();
        return () -> {
            thread.depth--;
            thread.conclude(call, first);
            if (isDecodedWriteOfFeign(call) && thread.callers.size() > first) {
                // With dismiss404, the result looks like that of a success.
                thread.callers.get(thread.callers.size() - 1).call()
                        .filter(last -> last.outcome() == CallOutcome.REJECTED)
                        .ifPresent(last -> last.report(CallOutcome.DISMISSED));
            }
        };
    }

    private static boolean isDecodedWriteOfFeign(Call call) {
        Object result = call.result();
        return call.name().equals("executeAndDecode") && call.failure() == null
                && (result == null || !result.getClass().getName().equals("feign.Response"))
                && HttpRule.isWriting(String.valueOf(Members.call(call.argument(0), "method")));
    }

    /** The application cannot tell a failure after an accepted request, as in reading its body, from one without an effect. */
    private void conclude(Call blocking, int first) {
        for (Caller caller : new ArrayList<>(callers.subList(first, callers.size()))) {
            caller.call().ifPresent(call -> {
                CallOutcome outcome = call.outcome();
                call.report(
                        outcome == CallOutcome.ACCEPTED && blocking.failure() != null ? CallOutcome.UNKNOWN : outcome);
            });
        }
    }
}
