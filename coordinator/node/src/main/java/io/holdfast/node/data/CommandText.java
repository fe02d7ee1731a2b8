package io.holdfast.node.data;

import io.holdfast.wire.log.v1.Answered;
import io.holdfast.wire.log.v1.Begin;
import io.holdfast.wire.log.v1.BranchSpec;
import io.holdfast.wire.log.v1.Decide;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.Operate;
import io.holdfast.wire.log.v1.PutValue;
import io.holdfast.wire.log.v1.Register;
import io.holdfast.wire.log.v1.Tried;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Describes a command of the log in words, without its payloads. */
final class CommandText {

    private CommandText() {
    }

    /** Whether the command concerns this transaction, alone or among others. */
    static boolean isAbout(LogCommand command, String gid) {
        return gid.equals(gid(command)) || command.getHeartbeat().getGidsList().contains(gid);
    }

    /** The transaction that it concerns; empty for none or several. */
    static String gid(LogCommand command) {
        return switch (command.getCommandCase()) {
            case BEGIN -> command.getBegin().getGid();
            case REGISTER -> command.getRegister().getGid();
            case BIND -> command.getBind().getGid();
            case DECIDE -> command.getDecide().getGid();
            case PREPARE -> command.getPrepare().getGid();
            case RESOLVE -> command.getResolve().getGid();
            case RECORD_STEP -> command.getRecordStep().getGid();
            case SEND_SIGNAL -> command.getSendSignal().getGid();
            case AWAIT_SIGNAL -> command.getAwaitSignal().getGid();
            case REPORT_RESULT -> command.getReportResult().getGid();
            case ENLIST -> command.getEnlist().getGid();
            case REPORT -> command.getReport().getGid();
            case CONCLUDE -> command.getConclude().getGid();
            case RECOVER -> command.getRecover().getGid();
            case ANSWERED -> command.getAnswered().getGid();
            case ATTEMPT_FAILED -> command.getAttemptFailed().getGid();
            case ERROR_NOTED -> command.getErrorNoted().getGid();
            case WAIT_PLANNED -> command.getWaitPlanned().getGid();
            case ATTENTION_NEEDED -> command.getAttentionNeeded().getGid();
            case OPERATE -> command.getOperate().getGid();
            case HEARTBEAT, BOOT, ACTIVATE, HOLD_UNFINISHED, PUT_VALUE, COMMAND_NOT_SET -> "";
        };
    }

    static String of(LogCommand command) {
        return switch (command.getCommandCase()) {
            case BEGIN -> begin(command.getBegin());
            case REGISTER -> register(command.getRegister());
            case BIND -> "bind branch " + command.getBind().getBranchId() + " to " + command.getBind().getAddress();
            case DECIDE -> decide(command.getDecide());
            case PREPARE -> "prepare, callback " + command.getPrepare().getCallback().getUrl();
            case RESOLVE ->
                "owner decides " + word(command.getResolve().getDecision()) + because(command.getResolve().getReason());
            case RECORD_STEP -> {
                var step = command.getRecordStep().getStep();
                yield "record " + word(step.getPhase()) + " of step " + step.getId()
                        + (step.getSucceeded() ? ": succeeded" : ": failed");
            }
            case SEND_SIGNAL ->
                "signal " + command.getSendSignal().getName() + ", id " + command.getSendSignal().getId();
            case AWAIT_SIGNAL -> {
                var wait = command.getAwaitSignal();
                yield "step " + wait.getStep() + " of branch " + wait.getBranchId() + " waits "
                        + wait.getTimeoutMillis() + " ms" + (wait.getName().isEmpty() ? "" : " for " + wait.getName());
            }
            case REPORT_RESULT -> "result of branch " + command.getReportResult().getBranchId();
            case ENLIST -> {
                var resource = command.getEnlist().getResource();
                yield "register " + word(resource.getType()) + " branch "
                        + command.getEnlist().getBranch().getBranchId()
                        + " of " + resource.getId() + ", row locks: "
                        + resource.getLocks().getTablesList().stream().mapToInt(rows -> rows.getKeysCount()).sum();
            }
            case REPORT -> "report on branch " + command.getReport().getBranchId() + ": "
                    + words(command.getReport().getOutcome(), "PHASE_ONE_");
            case CONCLUDE -> "caller decides " + word(command.getConclude().getDecision());
            case RECOVER -> "recover " + words(command.getRecover().getDirection(), "RECOVERY_DIRECTION_");
            case ANSWERED -> answered(command.getAnswered());
            case ATTEMPT_FAILED -> "attempt failed: branch " + command.getAttemptFailed().getBranchIndex()
                    + because(command.getAttemptFailed().getDetail());
            case ERROR_NOTED -> "error noted: " + word(command.getErrorNoted().getOperation()) + " of branch "
                    + command.getErrorNoted().getBranchIndex() + because(command.getErrorNoted().getDetail());
            case WAIT_PLANNED -> "wait planned: " + command.getWaitPlanned().getWaitMillis() + " ms";
            case ATTENTION_NEEDED -> "attention needed" + because(command.getAttentionNeeded().getReason());
            case OPERATE -> operate(command.getOperate());
            case HEARTBEAT -> "heartbeat of " + String.join(", ", command.getHeartbeat().getGidsList());
            case BOOT -> "boot " + command.getBoot().getBootNumber();
            case ACTIVATE -> "activate version " + command.getActivate().getVersion();
            case HOLD_UNFINISHED -> "hold all unfinished transactions after a restore";
            case PUT_VALUE -> value(command.getPutValue());
            case COMMAND_NOT_SET -> "a command that this build does not know: a newer one wrote it";
        };
    }

    private static String begin(Begin begin) {
        return "begin "
                + word(begin.hasKindTerms() ? begin.getKindTerms().getKind() : begin.getMode()).toUpperCase(Locale.ROOT)
                + (begin.getDeadlineMillis() == 0 ? "" : ", deadline " + begin.getDeadlineMillis() + " ms")
                + (begin.getAttributes().getBusinessKey().isEmpty()
                        ? ""
                        : ", business key " + begin.getAttributes().getBusinessKey())
                + (begin.getBranchesCount() == 0 ? "" : ", " + branches(begin.getBranchesList()));
    }

    private static String register(Register register) {
        String branches = (register.getJoined() ? "of another service: " : "") + branches(register.getBranchesList());
        String tried = register.getTriedList().stream().map(Tried::getBranchId).collect(Collectors.joining(", "));
        return "register " + branches
                + (tried.isEmpty() ? "" : (register.getBranchesCount() == 0 ? "" : ", ") + "tried " + tried);
    }

    private static String branches(List<BranchSpec> branches) {
        return branches.stream().map(branch -> "branch " + branch.getBranchId() + " (forward " + url(branch
                .getForwardUrl()) + ", backward " + url(branch.getBackwardUrl()) + ", payload "
                + branch.getPayload().size() + " bytes)").collect(Collectors.joining(", "));
    }

    private static String url(String url) {
        return url.isEmpty() ? "none" : url;
    }

    private static String decide(Decide decide) {
        return "decide " + word(decide.getDecision()) + because(decide.getReason()) + decide.getTryResultsList()
                .stream()
                .map(result -> ", Try result of " + result.getBranchId() + " " + result.getPayload().size() + " bytes")
                .collect(Collectors.joining())
                + (decide.getGivenUpCount() == 0 ? "" : ", given up " + String.join(", ", decide.getGivenUpList()));
    }

    private static String answered(Answered answered) {
        String answer = answered.getSuccess() ? answered.getAlreadyDone() ? "already done" : "done" : "failed";
        return word(answered.getOperation()) + " of branch " + answered.getBranchIndex() + ": " + answer
                + because(answered.getDetail());
    }

    private static String operate(Operate operate) {
        return "operator " + operate.getActor() + ": " + word(operate.getAction()) + because(operate.getReason());
    }

    private static String value(PutValue put) {
        return (put.getValue().isEmpty() ? "remove " : "store ") + put.getNamespace() + "/" + put.getKey()
                + (put.getValue().isEmpty() ? "" : ": " + put.getValue().length() + " characters");
    }

    private static String because(String why) {
        return why.isEmpty() ? "" : ": " + why;
    }

    /** The constant without its prefix, which generated code repeats from the type name. */
    private static String words(Enum<?> constant, String prefix) {
        return constant.name().replace(prefix, "").replace('_', ' ').toLowerCase(Locale.ROOT);
    }

    private static String word(Enum<?> constant) {
        return constant.name().substring(constant.name().lastIndexOf('_') + 1).toLowerCase(Locale.ROOT);
    }

    /** One line without control characters, whatever the text contains. */
    static String printable(String text) {
        StringBuilder to = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            if (c == '\\') {
                to.append("\\\\");
            } else if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT || c == 0x2028
                    || c == 0x2029) {
                to.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                to.appendCodePoint(c);
            }
        });
        return to.toString();
    }
}
