package io.holdfast.api.internal.contract;

import io.holdfast.api.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the declaration of a branch interface. */
public final class ContractRules<M> {

    private static final Pattern BRANCH_NAME = Pattern.compile("[a-z][a-z0-9.-]{0,63}");
    /** The longest call timeout that the coordinator accepts. */
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    /** Selects the rules. */
    public enum Level {
        /** For the compiler and the startup checks, where users can disable individual codes. */
        STRICT,
        /**
         * For the client, where nothing can be disabled. Tolerates checked exceptions, asynchronous result types, long timeouts, a Confirm or
         * Cancel without a parameter, and any parameter or result type of Compensate. Existing programs rely on this.
         */
        RUNTIME
    }

    /**
     * @param entryPoint the Try or action; null if its signature is too defective to check its payloads
     * @param batched    the operations whose method serves several calls at once
     */
    public record Result<M>(List<Violation<M>> violations, @Nullable M entryPoint, Set<Role> batched) {}

    private final BranchDeclaration<M> branch;
    private final boolean isStrict;
    private final Map<Role, MethodDeclaration<M>> operations = new EnumMap<>(Role.class);
    private final List<Violation<M>> violations = new ArrayList<>();
    private final Set<Role> batched = EnumSet.noneOf(Role.class);
    private @Nullable M entryPoint;

    private ContractRules(BranchDeclaration<M> branch, Level level) {
        this.branch = branch;
        this.isStrict = level == Level.STRICT;
    }

    /** Returns the violations, omitting those that merely follow from an earlier one. */
    public static <M> Result<M> check(BranchDeclaration<M> branch, Level level) {
        ContractRules<M> rules = new ContractRules<>(branch, level);
        if (branch.isInterface()) {
            rules.checkHeader();
            rules.checkMethods();
        } else {
            rules.report(ContractMessage.C01, branch.simpleName());
        }
        return new Result<>(List.copyOf(rules.violations), rules.entryPoint, Set.copyOf(rules.batched));
    }

    public static boolean isBranchName(String name) {
        return BRANCH_NAME.matcher(name).matches();
    }

    private void checkHeader() {
        if (branch.isGeneric()) {
            report(ContractMessage.C15, branch.simpleName());
        }
        String name = branch.branchName();
        if (name != null && !isBranchName(name)) {
            report(ContractMessage.C16, name);
        }
        String timeout = branch.timeout();
        if (timeout != null) {
            try {
                Durations.parse("timeout", timeout, isStrict ? MAX_TIMEOUT : Durations.MAX);
            } catch (IllegalArgumentException e) {
                report(ContractMessage.C18, String.valueOf(e.getMessage()));
            }
        }
    }

    private void checkMethods() {
        for (MethodDeclaration<M> method : branch.methods()) {
            Role role = method.role();
            if (role != null && operations.putIfAbsent(role, method) != null) {
                report(ContractMessage.C03, branch.simpleName(), role.annotation());
                return;
            }
        }
        List<MethodDeclaration<M>> suspending = operations.values().stream().filter(MethodDeclaration::isSuspending)
                .toList();
        MethodDeclaration<M> tryMethod = operations.get(Role.TRY);
        MethodDeclaration<M> action = operations.get(Role.ACTION);
        if (!suspending.isEmpty()) {
            // The other rules would describe the signatures that Kotlin generates.
            suspending.forEach(method -> report(method, ContractMessage.C10_SUSPEND, method.name()));
        } else if (tryMethod != null && action != null) {
            report(ContractMessage.C07, branch.simpleName());
        } else if (tryMethod != null) {
            branch.methods().forEach(method -> checkMethod(method, ContractMessage.C13));
            checkTcc(tryMethod);
        } else if (action != null) {
            branch.methods().forEach(method -> checkMethod(method, ContractMessage.C13_SAGA));
            checkSaga(action);
        } else {
            report(ContractMessage.C02, branch.simpleName());
        }
    }

    private void checkMethod(MethodDeclaration<M> method, ContractMessage ifUnannotated) {
        Role role = method.role();
        if (role == null) {
            if (method.isAbstract()) {
                report(method, ifUnannotated, branch.simpleName(), method.name());
            }
            return;
        }
        if (!method.isAbstract()) {
            report(method, ContractMessage.C14, method.name());
        }
        // The other operations are retried after any exception, which no caller sees.
        if (isStrict && role.isForCallers()) {
            method.checkedExceptions().forEach(thrown -> report(method, ContractMessage.C12, method.name(), thrown));
        }
        if (method.result().wrapper() == ValueType.Wrapper.FALLIBLE) {
            report(method, ContractMessage.C21_RESULT, method.name());
        }
        if (role.isForCallers() && method.lacksParameterNames()) {
            report(method, ContractMessage.C11, method.name());
        }
    }

    private void checkTcc(MethodDeclaration<M> tryMethod) {
        ValueType result = tryMethod.result();
        if (isStrict && result.wrapper() == ValueType.Wrapper.ASYNCHRONOUS) {
            report(tryMethod, ContractMessage.C10, tryMethod.name(), result.displayName());
            return;
        }
        if (result.isBoolean() || result.isOptional()) {
            report(tryMethod, result.isBoolean() ? ContractMessage.C21 : ContractMessage.C21_OPTIONAL,
                    tryMethod.name());
            return;
        }
        entryPoint = tryMethod.source();
        if (!tryMethod.isXa()) {
            checkSecondPhase(tryMethod, Role.CONFIRM, ContractMessage.C04);
            checkSecondPhase(tryMethod, Role.CANCEL, ContractMessage.C05);
            return;
        }
        for (Role role : List.of(Role.CONFIRM, Role.CANCEL)) {
            MethodDeclaration<M> redundant = operations.get(role);
            if (redundant != null) {
                report(redundant, ContractMessage.C22, tryMethod.name(), role.annotation());
            }
        }
    }

    private void checkSaga(MethodDeclaration<M> action) {
        entryPoint = action.source();
        if (action.result().wrapper() == ValueType.Wrapper.ASYNCHRONOUS) {
            report(action, ContractMessage.C09, action.name(), action.result().displayName());
        }
        if (action.isBatch()) {
            if (action.hasSeveralParameters() || !action.argument().isList() || !action.result().isVoid()) {
                report(action, ContractMessage.C08_BATCH, action.name());
            }
            batched.add(Role.ACTION);
        }
        checkSecondPhase(action, Role.COMPENSATE, ContractMessage.C06);
    }

    private void checkSecondPhase(MethodDeclaration<M> first, Role role, ContractMessage ifMissing) {
        // Cancel cannot receive the result, because Try may never have responded.
        boolean receivesResult = role == Role.CONFIRM && !first.result().isVoid();
        ValueType payload = receivesResult ? first.result() : first.argument();
        boolean receivesSeveral = !receivesResult && first.hasSeveralParameters();
        MethodDeclaration<M> method = operations.get(role);
        if (method == null) {
            report(ifMissing, branch.simpleName(), first.name(), receivesSeveral
                    ? first.parameterList()
                    : payload.asParameter(role == Role.CONFIRM ? "reservation" : "request"));
            return;
        }
        if (role == Role.COMPENSATE && !isStrict && !receivesSeveral && !method.hasSeveralParameters()) {
            return;
        }
        if (!method.result().isVoid()) {
            report(method, ContractMessage.C19, method.name(), method.result().displayName());
        }
        if (receivesSeveral) {
            if (!method.hasSameParameters(first)) {
                report(method, role != Role.COMPENSATE && method.parameters().size() == 1 && method.argument().isList()
                        ? ContractMessage.C08_LIST
                        : ContractMessage.C08_SEVERAL, role.annotation(), first.name(), method.name(),
                        first.parameterList());
            }
            return;
        }
        if (role != Role.COMPENSATE && !method.hasSeveralParameters() && method.argument().isListOf(payload)) {
            batched.add(role);
            return;
        }
        boolean matches = !method.hasSeveralParameters() && method.argument().isSamePayload(payload);
        if (!matches && (isStrict || !method.parameters().isEmpty())) {
            report(method, ContractMessage.C08, role.annotation(), receivesResult ? "result" : "argument", first.name(),
                    payload.isVoid() ? "none" : payload.displayName(), method.name(), payload.asParameter("value"));
        }
    }

    private void report(ContractMessage message, Object... arguments) {
        violations.add(new Violation<>(message.code(), message.format(arguments), null));
    }

    private void report(MethodDeclaration<M> method, ContractMessage message, Object... arguments) {
        violations.add(new Violation<>(message.code(), message.format(arguments), method.source()));
    }
}
