package io.holdfast.engine.codec;

import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Resource;
import io.holdfast.core.lock.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses text that UTF-8 cannot carry. Half of a surrogate pair would be read back from the log as a question mark, and the
 * state after a restart would differ from the state before it.
 */
public final class WellFormed {

    private WellFormed() {
    }

    /** The name of the first field of {@code command} with malformed text; null if there is none. */
    static @Nullable String problem(Command command) {
        return switch (command) {
            case Command.Begin begin -> begin(begin);
            case Command.Register register -> register(register);
            case Command.Bind bind -> first("gid", bind.gid(), "branch id", bind.branchId(), "address", bind.address());
            case Command.Decide decide -> decide(decide);
            case Command.Prepare prepare -> first("gid", prepare.gid(), "callback URL", prepare.callback().url(),
                    "call path", String.join(" ", prepare.givenUp()), "owner", prepare.callback().owner(), "branch id",
                    String.join(" ", prepare.tryResults().stream().map(Command.TryResult::branchId).toList()));
            case Command.Resolve resolve -> {
                String problem = first("gid", resolve.gid(), "reason", resolve.reason(), "result", resolve.result());
                yield problem == null ? headers(resolve.calls().headers()) : problem;
            }
            case Command.RecordStep record -> first("gid", record.gid(), "step id", record.step().id());
            case Command.SendSignal send -> first("gid", send.gid(), "name", send.name(), "id", send.id());
            case Command.Await await -> first("gid", await.gid(), "branch id", await.branchId(), "name", await.name(),
                    "signal id", await.unreadableId());
            case Command.ReportResult report ->
                first("gid", report.gid(), "branch id", report.branchId(), "result", report.result());
            case Command.Enlist enlist -> enlist(enlist);
            case Command.Report report -> first("gid", report.gid(), "branch id", report.branchId());
            case Command.OfResources other -> first("gid", other.gid());
            case Command.Answered answered -> first("gid", answered.gid(), "detail", answered.detail());
            case Command.AttemptFailed failed -> first("gid", failed.gid(), "detail", failed.detail());
            case Command.ErrorNoted noted -> first("gid", noted.gid(), "detail", noted.detail());
            case Command.WaitPlanned planned -> first("gid", planned.gid());
            case Command.AttentionNeeded needed -> first("gid", needed.gid(), "reason", needed.reason());
            case Command.Heartbeat beat -> heartbeat(beat);
            case Command.Operate operate ->
                first("gid", operate.gid(), "reason", operate.reason(), "actor", operate.actor());
            case Command.Boot boot -> null;
            case Command.HoldUnfinished hold -> null;
            case Command.Activate activate -> null;
            case Command.PutValue put ->
                first("namespace", put.namespace(), "key", put.key(), "value", put.value());
        };
    }

    private static @Nullable String begin(Command.Begin begin) {
        var attributes = begin.attributes();
        String problem = first("gid", begin.gid(), "businessKey", attributes.businessKey(), "customData",
                attributes.customData(), "traceparent", attributes.traceparent(), "wire", attributes.wire());
        problem = problem == null ? headers(attributes.headers()) : problem;
        if (problem == null && begin.kindTerms() instanceof KindTerms.Owned owned) {
            problem = first("callback URL", owned.callback().url(), "owner", owned.callback().owner());
        }
        if (problem == null && begin.kindTerms() instanceof KindTerms.Managed managed && managed.incident() != null) {
            problem = resource(managed.incident());
        }
        if (problem == null && begin.imported() != null) {
            problem = first("reason", begin.imported().reason());
            for (var branch : begin.imported().branches()) {
                problem = problem == null && branch.step() != null ? first("step id", branch.step().id()) : problem;
            }
        }
        for (int i = 0; problem == null && i < attributes.labels().size(); i++) {
            var label = attributes.labels().get(i);
            problem = first("label name", label.name(), "label value", label.value());
        }
        for (int i = 0; problem == null && i < begin.branches().size(); i++) {
            problem = branch(begin.branches().get(i));
        }
        return problem;
    }

    private static @Nullable String headers(List<Attributes.Header> headers) {
        String problem = null;
        for (int i = 0; problem == null && i < headers.size(); i++) {
            problem = first("header name", headers.get(i).name(), "header value", headers.get(i).value());
        }
        return problem;
    }

    private static @Nullable String heartbeat(Command.Heartbeat beat) {
        String problem = null;
        for (int i = 0; problem == null && i < beat.gids().size(); i++) {
            problem = first("gid", beat.gids().get(i));
        }
        return problem;
    }

    private static @Nullable String register(Command.Register register) {
        String problem = first("gid", register.gid());
        for (int i = 0; problem == null && i < register.branches().size(); i++) {
            problem = branch(register.branches().get(i));
        }
        for (int i = 0; problem == null && i < register.tried().size(); i++) {
            problem = first("branch id", register.tried().get(i).branchId());
        }
        return problem;
    }

    private static @Nullable String enlist(Command.Enlist enlist) {
        String problem = first("gid", enlist.gid());
        problem = problem == null ? resource(enlist.resource()) : problem;
        return problem == null ? branch(enlist.branch()) : problem;
    }

    private static @Nullable String resource(Resource resource) {
        String problem = first("resource id", resource.id(), "application",
                resource.client().application(), "node", resource.client().node(), "host", resource.client().host(),
                "database", String.join(" ", resource.locks().names()));
        for (Row row : resource.locks().rows()) {
            problem = problem == null ? first("table", row.table(), "row key", row.key()) : problem;
        }
        return problem;
    }

    private static @Nullable String decide(Command.Decide decide) {
        String problem = first("gid", decide.gid(), "reason", decide.reason());
        for (int i = 0; problem == null && i < decide.tryResults().size(); i++) {
            problem = first("branch id", decide.tryResults().get(i).branchId());
        }
        for (int i = 0; problem == null && i < decide.givenUp().size(); i++) {
            problem = first("call path", decide.givenUp().get(i));
        }
        return problem == null ? headers(decide.calls().headers()) : problem;
    }

    private static @Nullable String branch(BranchSpec spec) {
        return first("branch id", spec.branchId(), "forward URL", spec.forwardUrl(), "backward URL",
                spec.backwardUrl());
    }

    private static @Nullable String first(String... namesAndTexts) {
        for (int i = 0; i < namesAndTexts.length; i += 2) {
            if (!isWellFormed(namesAndTexts[i + 1])) {
                return namesAndTexts[i];
            }
        }
        return null;
    }

    /** {@code text} from outside with every half of a surrogate pair replaced by U+FFFD, so that it can be logged. */
    public static String repaired(String text) {
        if (isWellFormed(text)) {
            return text;
        }
        StringBuilder repaired = new StringBuilder(text.length());
        text.codePoints().forEach(c -> repaired.appendCodePoint(c >= 0xD800 && c <= 0xDFFF ? 0xFFFD : c));
        return repaired.toString();
    }

    private static boolean isWellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (Character.isLowSurrogate(c) || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    return false;
                }
                i++;
            }
        }
        return true;
    }
}
