package io.holdfast.agent.machine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.agent.machine.MachineState.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The subset of the state language for which Seata's engine is not known to report a wrong outcome. */
public final class MachineRules {

    private static final String ANY_EXCEPTION = "$Exception{java.lang.Throwable}";
    private static final List<String> MACHINE_ATTRIBUTES = Arrays.asList("Name", "Comment", "Version", "StartState",
            "States",
            "RecoverStrategy", "style", "edge");
    private static final List<String> RETRY_ATTRIBUTES = Arrays.asList("Exceptions", "IntervalSeconds", "MaxAttempts",
            "BackoffRate", "Comment");
    private static final List<String> FALSE_BY_DEFAULT = Arrays.asList("IsAsync", "IsRetryPersistModeUpdate",
            "IsCompensatePersistModeUpdate");

    private final MachineDefinition machine;
    private final Set<String> reachable;
    private final Set<String> violations = new LinkedHashSet<>();
    private final Set<String> compensations = new LinkedHashSet<>();
    private final Set<String> assigned = new LinkedHashSet<>();

    private MachineRules(MachineDefinition machine) {
        this.machine = machine;
        reachable = machine.fromStart(MachineState::successors);
    }

    /** Each violation names its state and the remedy. */
    public static List<String> violationsOf(MachineDefinition machine) {
        MachineRules rules = new MachineRules(machine);
        rules.checkAttributes("the state machine", machine.json(), MACHINE_ATTRIBUTES::contains);
        machine.states().values().forEach(rules::check);
        return new ArrayList<>(rules.violations);
    }

    private void checkAttributes(String owner, JsonNode json, Predicate<String> isAllowed) {
        for (Map.Entry<String, JsonNode> attribute : json.properties()) {
            JsonNode value = attribute.getValue();
            boolean isDefault = value.isNull()
                    || value.isBoolean() && (value.booleanValue()
                            ? attribute.getKey().equals("IsPersist")
                            : FALSE_BY_DEFAULT.contains(attribute.getKey()));
            if (!isDefault && !isAllowed.test(attribute.getKey())) {
                violations.add(owner + ": remove '" + attribute.getKey() + "', which is unknown or not supported");
            }
        }
    }

    private void check(MachineState state) {
        checkAttributes(state.name(), state.json(), state.type()::allows);
        require(!state.name().contains("-loop-"), state, "remove -loop- from its name, or it is never compensated");
        require(!machine.after(state).contains(state.name()), state,
                "remove the cycle: every run would be compensated with the variables of the last");
        require(machine.isCompensation(state) || reachable.contains(state.name()), state,
                "no path leads to it. Add the missing Next, or remove it");
        checkExpressions(state);
        switch (state.type()) {
            case SERVICE_TASK :
                checkTask(state);
                break;
            case COMPENSATION_TRIGGER :
                checkTrigger(state);
                break;
            case FAIL :
                require(!state.text("Message").trim().isEmpty() && !state.text("ErrorCode").trim().isEmpty(), state,
                        "add a Message and an ErrorCode, or the client may not report the end");
                break;
            case CHOICE :
                require(!state.text("Default").isEmpty(), state, "add a Default");
                break;
            case SUCCEED :
                break;
            case UNSUPPORTED :
                violations.add(state.name() + ": the Type is '" + state.text("Type")
                        + "'; allowed: ServiceTask, Choice, CompensationTrigger, Succeed, Fail");
        }
    }

    private void checkExpressions(MachineState state) {
        state.json().path("Input").forEach(input -> requireForm(MachineExpression.INPUT, input, state));
        state.json().path("Output").forEach(output -> requireForm(MachineExpression.OUTPUT, output, state));
        state.json().path("Choices")
                .forEach(choice -> requireForm(MachineExpression.CONDITION, choice.path("Expression"), state));
        state.json().path("Choices").forEach(
                choice -> require(!choice.path("Next").asText("").isEmpty(), state, "give each of its Choices a Next"));
        boolean writes = state.declaresWrites() || machine.isCompensation(state);
        for (Map.Entry<String, JsonNode> status : state.json().path("Status").properties()) {
            if (!status.getKey().equals(ANY_EXCEPTION)) {
                requireForm(MachineExpression.STATUS, TextNode.valueOf(status.getKey()), state);
                require(!writes || !status.getKey().endsWith("false") || !status.getValue().asText().equals("SU"),
                        state, "map false to UN");
            }
        }
    }

    private void requireForm(MachineExpression form, JsonNode value, MachineState state) {
        require((value.isTextual() || value.isBoolean()) && form.matches(value.asText()), state,
                "replace the expression " + value + "; allowed: " + form.allowed());
    }

    private void checkTrigger(MachineState trigger) {
        require(machine.hasType(trigger.text("Next"), Type.FAIL), trigger,
                "make a Fail state its Next: later states count as compensated");
        require(!machine
                .fromStart(
                        state -> state.compensation().isEmpty() ? state.regularSuccessors() : Collections.emptyList())
                .contains(trigger.name()), trigger,
                "with nothing to compensate, it ends as a success. Route a decline before the first write to a Fail state");
    }

    private void checkTask(MachineState task) {
        require(Arrays.asList("", "SpringBean").contains(task.text("ServiceType")), task,
                "remove its ServiceType: only the calls of Spring beans are verified");
        List<Map.Entry<String, JsonNode>> statuses = new ArrayList<>(task.json().path("Status").properties());
        require(!statuses.isEmpty() && statuses.get(0).getKey().equals(ANY_EXCEPTION)
                && statuses.get(0).getValue().asText().equals("UN"),
                task, "begin its Status with \"" + ANY_EXCEPTION
                        + "\": \"UN\", or an exception can count as a success or as without effect."
                        + " Its compensation then also follows an attempt that has changed nothing, so give both the Saga fence first");
        boolean matchesAllStrings = false;
        for (Map.Entry<String, JsonNode> status : statuses) {
            require(!matchesAllStrings || !status.getKey().endsWith("'"), task,
                    "move instanceof to the end of its Status, because the first match wins");
            matchesAllStrings |= status.getKey().contains("instanceof");
        }
        List<String> ofResults = statuses.stream().filter(entry -> !entry.getKey().startsWith("$Exception"))
                .map(entry -> entry.getValue().asText()).collect(Collectors.toList());
        require(ofResults.contains("SU") && Arrays.asList("SU", "FA", "UN").containsAll(ofResults), task,
                "map its return values in Status, to SU and optionally to FA or UN");
        task.json().path("Retry").forEach(rule -> checkRetry(task, rule));
        if (machine.isCompensation(task)) {
            require(task.successors().isEmpty() && task.outputs().isEmpty() && task.compensation().isEmpty(), task,
                    "remove Next, Catch, Output and CompensateState from this compensation");
            require(!reachable.contains(task.name()), task,
                    "use it only as a CompensateState");
            return;
        }
        require(task.compensation().isEmpty() || !ofResults.contains("FA"), task,
                "map its declines to UN instead of FA, which skips its compensation although an attempt may have taken effect");
        require(ofResults.stream().allMatch("SU"::equals) || machine.hasType(task.text("Next"), Type.CHOICE), task,
                "make a Choice on its result its Next, because the engine continues after FA and UN");
        require(task.handlers().size() == task.json().path("Catch").size() && task.handlers().stream()
                .allMatch(next -> machine.hasType(next, Type.COMPENSATION_TRIGGER) || machine.hasType(next, Type.FAIL)),
                task, "route each Catch to a CompensationTrigger or a Fail state");
        require(!task.json().path("catch").isArray(), task, "rename 'catch' to 'Catch', or the engine ignores it");
        require(task.json().path("Catch").valueStream().allMatch(rule -> rule.path("Exceptions").has(0)), task,
                "list Exceptions in each Catch, or it never applies");
        checkEffects(task);
        checkDeclines(task, ofResults);
        checkVariables(task);
        task.fenceKey().ifPresent(key -> checkFenceKey(task, key));
    }

    private void checkRetry(MachineState task, JsonNode rule) {
        require(rule.path("MaxAttempts").isInt(), task, "give each Retry an integer MaxAttempts");
        rule.properties().forEach(entry -> require(RETRY_ATTRIBUTES.contains(entry.getKey()), task,
                "remove '" + entry.getKey() + "' from its Retry; allowed: " + String.join(", ", RETRY_ATTRIBUTES)));
    }

    private void checkEffects(MachineState task) {
        require(!task.json().path("IsForCompensation").booleanValue(), task,
                "remove IsForCompensation: it is no state's CompensateState");
        if (!task.compensation().isEmpty()) {
            List<String> inputs = machine.state(task.compensation()).variableInputs();
            require(!inputs.isEmpty() && task.variableInputs().containsAll(inputs), task,
                    "give its compensation some of its own Input variables, and no others: a missing one is null");
            require(!Stream.of("ServiceName", "ServiceMethod", "ParameterTypes", "Input")
                    .allMatch(part -> task.json().path(part)
                            .equals(machine.state(task.compensation()).json().path(part))),
                    task,
                    "its compensation repeats its call. Give that another method or Input");
            require(compensations.add(task.compensation()), task,
                    "give it a CompensateState of its own: a shared one has the same Input");
            require(machine.hasType(task.compensation(), Type.SERVICE_TASK), task,
                    "make a ServiceTask its CompensateState");
            return;
        }
        JsonNode writes = task.json().path("IsForUpdate");
        require(writes.isBoolean(), task, "add a CompensateState, or state in IsForUpdate whether it writes");
        require(!writes.booleanValue() || recoversForward()
                && machine.after(task).stream().noneMatch(next -> machine.hasType(next, Type.COMPENSATION_TRIGGER)),
                task,
                "a compensation would leave its writes. Add a CompensateState, or use the RecoverStrategy Forward and no later CompensationTrigger");
    }

    /** After a write, the engine ends any failure without a compensation as UN. Its recovery then repeats the state that has declined. */
    private void checkDeclines(MachineState task, List<String> statuses) {
        ResultPaths.ofEachResult(machine, task).forEach(paths -> require(!paths.ignoresFailure(), task, "route "
                + paths.describe()
                + " to a CompensationTrigger or a Fail state. For a fallback, return a string with the status SU"));
        boolean followsFinalWrite = follows(task, MachineState::writesFinally);
        require(task.handlers().isEmpty() || !task.writesFinally() && !followsFinalWrite, task,
                "remove its Catch, because a recovery repeats it even after a Fail state");
        if (!task.compensation().isEmpty()) {
            require(!failsUncompensated(task), task,
                    "a later Fail state would leave its writes. Put a CompensationTrigger before that");
        } else if (!task.declaresWrites()) {
            require(!statuses.contains("UN") && !(followsFinalWrite && statuses.contains("FA")), task,
                    "map its declines to SU and choose by its result, or a recovery would repeat it until it approves");
        } else {
            require(statuses.stream().allMatch("SU"::equals) || !follows(task, MachineState::declaresWrites), task,
                    "after its decline, the Saga could neither continue nor compensate an earlier write. Add a CompensateState, or make it the first write");
        }
    }

    private boolean follows(MachineState task, Predicate<MachineState> earlier) {
        return machine.states().values().stream().filter(earlier)
                .anyMatch(other -> machine.after(other).contains(task.name()));
    }

    private boolean failsUncompensated(MachineState task) {
        return machine.reachable(task.successors(),
                state -> state.type() == Type.COMPENSATION_TRIGGER || state.writesFinally()
                        ? Collections.emptyList()
                        : state.successors())
                .stream().anyMatch(next -> machine.hasType(next, Type.FAIL));
    }

    private boolean recoversForward() {
        return machine.json().path("RecoverStrategy").asText().equals("Forward");
    }

    /** A fence skips a call with the key of another state. */
    private void checkFenceKey(MachineState task, String key) {
        for (MachineState other : machine.states().values()) {
            if (other.name().equals(task.compensation())) {
                require(other.passesConstant(key), other,
                        "pass '" + key + "' as its state does, or a fence finds nothing to undo");
                require(!other.passesConstant(key) || !task.inputBefore(key).equals(MachineState.SAGA_ID)
                        || other.inputBefore(key).equals(MachineState.SAGA_ID), other,
                        "pass " + MachineState.SAGA_ID + " before '" + key
                                + "' as its state does, or a fence finds nothing to undo");
            } else {
                require(other.equals(task) || !other.passesConstant(key), other,
                        "replace its Input '" + key + "', or a fence takes it for a call of " + task.name());
            }
        }
    }

    /** A compensation reads the latest variables, and a null result or an exception assigns none. */
    private void checkVariables(MachineState task) {
        Set<String> later = machine.after(task);
        later.removeAll(machine.fromStart(state -> state.equals(task) ? state.handlers() : state.successors()));
        for (String variable : task.outputs()) {
            require(assigned.add(variable), task,
                    "rename its Output '" + variable + "', which another state assigns too");
            for (MachineState other : machine.states().values()) {
                boolean reads = other.reads(variable)
                        || !other.compensation().isEmpty() && machine.state(other.compensation()).reads(variable);
                require(!reads || later.contains(other.name()) || machine.isCompensation(other), other,
                        "it or its compensation reads '" + variable + "', which " + task.name()
                                + " may not have assigned. Use start parameters that no state assigns, or the outputs of states on every path to it");
            }
        }
    }

    private void require(boolean holds, MachineState state, String remedy) {
        if (!holds) {
            violations.add(state.name() + ": " + remedy);
        }
    }
}
