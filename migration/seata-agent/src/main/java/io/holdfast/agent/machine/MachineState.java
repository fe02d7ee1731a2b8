package io.holdfast.agent.machine;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A state in the definition of a state machine. */
final class MachineState {

    /** The supported types, with the attributes that are specific to them. */
    enum Type {
        SERVICE_TASK("ServiceTask",
                "ServiceName|ServiceMethod|ServiceType|ParameterTypes|Input|Output|Status|Retry|Catch|Next"
                        + "|CompensateState|IsForUpdate|IsForCompensation"),
        CHOICE("Choice", "Choices|Default"),
        COMPENSATION_TRIGGER("CompensationTrigger", "Next"),
        SUCCEED("Succeed", ""),
        FAIL("Fail", "ErrorCode|Message"),
        UNSUPPORTED("", ".*");

        private final String text;
        private final Pattern attributes;

        Type(String text, String attributes) {
            this.text = text;
            // Seata's designer adds the lowercase ones.
            this.attributes = Pattern.compile("Type|Name|Comment|Extensions|style|edge|catch|" + attributes);
        }

        boolean allows(String attribute) {
            return attributes.matcher(attribute).matches();
        }
    }

    static final String SAGA_ID = "$.[sagaId]";
    private static final Pattern VARIABLE_OR_TEXT = Pattern.compile("\\['?(\\w+)'?]|'[^']*'");

    private final String name;
    private final JsonNode json;

    MachineState(String name, JsonNode json) {
        this.name = name;
        this.json = json;
    }

    String name() {
        return name;
    }

    JsonNode json() {
        return json;
    }

    Type type() {
        return Stream.of(Type.values()).filter(type -> type.text.equalsIgnoreCase(text("Type"))).findFirst()
                .orElse(Type.UNSUPPORTED);
    }

    /** Empty if it is missing. */
    String text(String attribute) {
        return json.path(attribute).asText("");
    }

    String compensation() {
        return text("CompensateState");
    }

    /** A compensation writes without such a declaration. */
    boolean declaresWrites() {
        return !compensation().isEmpty() || json.path("IsForUpdate").booleanValue();
    }

    boolean writesFinally() {
        return declaresWrites() && compensation().isEmpty();
    }

    /** The states that can follow without an exception. */
    List<String> regularSuccessors() {
        return Stream
                .concat(Stream.of(text("Next"), text("Default")),
                        json.path("Choices").findValuesAsText("Next").stream())
                .filter(next -> !next.isEmpty()).collect(Collectors.toList());
    }

    List<String> handlers() {
        return json.path("Catch").findValuesAsText("Next");
    }

    /** The class names in its Catch and Retry. */
    Stream<String> exceptions() {
        return Stream.of("Catch", "Retry").flatMap(attribute -> json.path(attribute).valueStream())
                .flatMap(rule -> rule.path("Exceptions").valueStream()).map(JsonNode::asText);
    }

    List<String> successors() {
        return Stream.concat(regularSuccessors().stream(), handlers().stream()).collect(Collectors.toList());
    }

    /** The arguments that are variables. */
    List<String> variableInputs() {
        return json.path("Input").valueStream().map(JsonNode::asText).filter(text -> text.startsWith("$"))
                .map(text -> text.replace("'", "")).collect(Collectors.toList());
    }

    boolean passesConstant(String text) {
        return json.path("Input").valueStream().anyMatch(input -> input.asText().equals(text));
    }

    /** The constant that names its step in a fence: its own name, or else the text that follows the variable {@code sagaId}. */
    Optional<String> fenceKey() {
        if (passesConstant(name)) {
            return Optional.of(name);
        }
        JsonNode inputs = json.path("Input");
        return IntStream.range(1, inputs.size())
                .filter(i -> inputs.path(i - 1).asText().replace("'", "").equals(SAGA_ID) && inputs.path(i).isTextual())
                .mapToObj(i -> inputs.path(i).asText()).filter(text -> !text.startsWith("$")).findFirst();
    }

    /** The Input before a constant, where a fence expects the id of the Saga. Empty if there is none. */
    String inputBefore(String constant) {
        JsonNode inputs = json.path("Input");
        return IntStream.range(1, inputs.size()).filter(i -> inputs.path(i).asText().equals(constant))
                .mapToObj(i -> inputs.path(i - 1).asText().replace("'", "")).findFirst().orElse("");
    }

    List<String> outputs() {
        return json.path("Output").properties().stream().map(Map.Entry::getKey).collect(Collectors.toList());
    }

    /** Recognizes the forms of {@link MachineExpression}. */
    List<String> readVariables() {
        List<String> variables = new ArrayList<>();
        Matcher match = VARIABLE_OR_TEXT.matcher(String.join(" ", variableInputs()) + " "
                + String.join(" ", json.path("Choices").findValuesAsText("Expression")));
        while (match.find()) {
            if (match.group(1) != null) {
                variables.add(match.group(1));
            }
        }
        return variables;
    }

    boolean reads(String variable) {
        return readVariables().contains(variable);
    }
}
