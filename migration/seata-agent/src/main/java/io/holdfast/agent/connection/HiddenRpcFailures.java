package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses a Dubbo call of a transaction, state or phase 2 whose settings would hide its failure from the calling code. */
final class HiddenRpcFailures {

    /** The parameters of Dubbo, with the values that hide a failure. */
    private enum Setting {
        RETURN("return", "false"),
        ASYNC("async", "true"),
        CLUSTER("cluster", "failsafe|failback"),
        MOCK("mock", "(?!false$).+"),
        MERGER("merger", "(?!false$).+");

        private final String parameter;
        private final Pattern values;

        Setting(String parameter, String values) {
            this.parameter = parameter;
            this.values = Pattern.compile(values, Pattern.CASE_INSENSITIVE);
        }
    }

    private HiddenRpcFailures() {
    }

    static List<Hook> hooks() {
        return DubboCalls.onCalls(HiddenRpcFailures::check).collect(Collectors.toList());
    }

    private static @Nullable Completion check(Call call) {
        if (!isChecked()) {
            return null;
        }
        Object url = Members.get(call.target(), "getUrl");
        Object method = Members.get(call.argument(0), "getMethodName");
        for (Setting setting : Setting.values()) {
            // One call can also be made one-way or asynchronous by its attachment.
            String attached = setting == Setting.RETURN || setting == Setting.ASYNC
                    ? DubboCalls.attachment(call.argument(0), setting.parameter)
                    : null;
            String value = Objects.toString(
                    attached != null ? attached : Members.call(url, "getMethodParameter", method, setting.parameter),
                    "");
            if (setting.values.matcher(value).matches() && DubboCalls.isManaged(url)
                    && !Waiver.FALLBACKS.lists(String.valueOf(Members.call(url, "getServiceInterface")))) {
                throw refusal("a Dubbo call of " + Members.call(url, "getServiceInterface") + " at "
                        + Members.call(url, "getAddress") + " can fail unnoticed. Remove its setting '"
                        + setting.parameter + "'");
            }
        }
        return null;
    }

    /** Whether the calls of this thread belong to a transaction, a state or phase 2. */
    static boolean isChecked() {
        return Seata.xid() != null || PhaseTwo.current().isPresent() || RunningState.xid().isPresent();
    }

    static IllegalStateException refusal(String problem) {
        String reason = problem + ". If the call only reads or is optional, list the interface in "
                + Waiver.FALLBACKS.property() + ", or outside states and phase 2 use Seata's propagation NOT_SUPPORTED";
        // A fallback can hide this exception too, and phase 2 has no commit to veto.
        PhaseTwo.current().ifPresent(phase -> Veto.raiseIncident(phase.xid, reason));
        return new IllegalStateException(Veto.refuse(reason));
    }
}
