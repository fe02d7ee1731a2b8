package io.holdfast.agent.machine;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.agent.machine.MachineState.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where a definition can lead after a state has returned a given result. Immutable. */
final class ResultPaths {

    private static final String STATUS_PREFIX = "#root *== *";
    private static final String ANY_STRING = "#root instanceof";
    /** No supported expression can have it. */
    private static final String UNNAMED_STRING = "'$'";
    private static final Pattern COMPARISON = Pattern
            .compile("(?<or>\\|\\|| or )? *\\['?(?<variable>\\w+)'?] *(?<operator>[=!])= *(?<literal>'[^']*'|\\w+)");

    private final MachineDefinition machine;
    private final MachineState task;
    private final Object result;
    private final String literal;

    ResultPaths(MachineDefinition machine, String state, Object result) {
        this.machine = machine;
        task = machine.state(state);
        this.result = result;
        literal = result instanceof String ? "'" + result + "'" : String.valueOf(result);
    }

    /** For a result that a rule in the state's {@code Status} matches. Empty for a rule without a string or boolean. */
    static Optional<ResultPaths> ofStatus(MachineDefinition machine, String state, String rule) {
        String literal = rule.startsWith(ANY_STRING) ? UNNAMED_STRING : rule.replaceFirst(STATUS_PREFIX, "");
        return Optional.of(literal).filter(text -> text.matches("true|false|'[^']*'")).map(text -> new ResultPaths(
                machine, state, text.startsWith("'") ? text.replace("'", "") : (Object) Boolean.valueOf(text)));
    }

    boolean canSucceed() {
        return status().equals("SU") && (isEnd(task) || laterStates().anyMatch(ResultPaths::isEnd));
    }

    /** Whether the engine can go on as if the state had succeeded, although its status says otherwise. */
    boolean ignoresFailure() {
        return !status().equals("SU") && laterStates().anyMatch(state -> isEnd(state) || state.declaresWrites());
    }

    private Stream<MachineState> laterStates() {
        return machine.reachable(task.regularSuccessors(), this::successors).stream().map(machine::state);
    }

    /** The first match wins. Empty if there is none. */
    private String status() {
        return task.json().path("Status").properties().stream().filter(rule -> matches(rule.getKey()))
                .map(Map.Entry::getValue).map(JsonNode::asText).findFirst().orElse("");
    }

    private boolean matches(String status) {
        return status.startsWith(ANY_STRING)
                ? result instanceof String
                : status.replaceFirst(STATUS_PREFIX, "").equals(literal);
    }

    private static boolean isEnd(MachineState state) {
        return state.type() == Type.SUCCEED || state.type() == Type.SERVICE_TASK && state.text("Next").isEmpty();
    }

    private List<String> successors(MachineState state) {
        if (state.type() != Type.CHOICE) {
            return state.regularSuccessors();
        }
        // The rules report a missing Next or Default.
        return branchesOf(state).stream().filter(next -> !next.isEmpty()).collect(Collectors.toList());
    }

    private List<String> branchesOf(MachineState state) {
        List<String> next = new ArrayList<>();
        for (JsonNode choice : state.json().path("Choices")) {
            String condition = choice.path("Expression").asText();
            if (holds(condition, true)) {
                next.add(choice.path("Next").asText(""));
            }
            if (holds(condition, false)) {
                return next;
            }
        }
        next.add(state.text("Default"));
        return next;
    }

    /** @param others what the comparisons of other variables yield */
    private boolean holds(String condition, boolean others) {
        boolean isAlternativeTrue = true;
        for (Matcher term = COMPARISON.matcher(condition); term.find();) {
            if (term.group("or") != null) {
                if (isAlternativeTrue) {
                    return true;
                }
                isAlternativeTrue = true;
            }
            isAlternativeTrue &= task.outputs().contains(term.group("variable"))
                    ? term.group("literal").equals(literal) == term.group("operator").equals("=")
                    : others;
        }
        return isAlternativeTrue;
    }
}
