package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries a {@link StepReport} in a Dubbo response. Dubbo copies the attachments of a provider's last call to its own response, so each report
 * names its method, and is never replaced.
 */
public final class DubboReports {

    private static final String SEPARATOR = " ";

    private DubboReports() {
    }

    static Hook hook() {
        return Hook.on(namedOneOf("org.apache.dubbo.rpc.AppResponse", "com.alibaba.dubbo.rpc.RpcResult"),
                namedOneOf("addObjectAttachments", "addAttachments"), DubboReports::keepOwn);
    }

    public static void attach(Object invoker, Object invocation, Object response, StepReport report) {
        Members.call(response, "setAttachment", StepReport.HEADER,
                methodOf(invoker, invocation) + SEPARATOR + report.format());
    }

    /** Null also if a provider without the agent has only passed a report on. */
    static @Nullable String in(Object invoker, Object invocation, Object response) {
        String header = DubboCalls.attachment(response, StepReport.HEADER);
        String prefix = methodOf(invoker, invocation) + SEPARATOR;
        return header != null && header.startsWith(prefix) ? header.substring(prefix.length()) : null;
    }

    public static boolean isDeclined(Object invoker, Object invocation, Object response) {
        return StepReport.parse(in(invoker, invocation, response)).isDeclined;
    }

    /** Stubs can capitalize the name. */
    private static String methodOf(Object invoker, Object invocation) {
        String name = String.valueOf(Members.call(invocation, "getMethodName"));
        if (name.startsWith("$invoke")) {
            name = String.valueOf(((Object[]) Members.get(invocation, "getArguments"))[0]);
        }
        return StepReport.digest(Members.call(Members.get(invoker, "getUrl"), "getServiceInterface"),
                name.trim().toLowerCase(Locale.ROOT));
    }

    private static @Nullable Completion keepOwn(Call addition) {
        Map<?, ?> added = (Map<?, ?>) addition.arguments()[0];
        if (added != null && !added.isEmpty()
                && Members.call(addition.target(), "getAttachment", StepReport.HEADER) != null) {
            Map<Object, Object> others = new HashMap<>(added);
            others.keySet().removeIf(name -> StepReport.HEADER.equalsIgnoreCase(String.valueOf(name)));
            addition.arguments()[0] = others;
        }
        return null;
    }
}
