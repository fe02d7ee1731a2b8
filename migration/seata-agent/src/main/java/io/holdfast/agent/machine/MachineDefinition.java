package io.holdfast.agent.machine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.agent.machine.MachineState.Type;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** A state machine in Seata's state language. Every state that it refers to exists. */
public final class MachineDefinition {

    private static final int MAX_STATES = 1_000;
    /** As lenient as the client's default parser, except where that would drop a part of the file. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA,
                    JsonReadFeature.ALLOW_SINGLE_QUOTES,
                    JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final JsonNode json;
    private final Map<String, MachineState> states;

    private MachineDefinition(JsonNode json, Map<String, MachineState> states) {
        this.json = json;
        this.states = states;
    }

    /** @throws IOException if the text is no such definition; the message says why */
    public static MachineDefinition read(String text) throws IOException {
        JsonNode json = parse(text.startsWith("\uFEFF") ? text.substring(1) : text);
        if (!json.path("States").isObject() || json.path("States").size() > MAX_STATES || json.has("nodes")) {
            throw new IOException("expected an object with StartState and up to " + MAX_STATES
                    + " States, without a designer's nodes");
        }
        Map<String, MachineState> states = new LinkedHashMap<>();
        json.path("States").properties()
                .forEach(entry -> states.put(entry.getKey(), new MachineState(entry.getKey(), entry.getValue())));
        MachineDefinition definition = new MachineDefinition(json, states);
        definition.requireState("StartState", definition.start());
        for (MachineState state : states.values()) {
            for (String next : state.successors()) {
                definition.requireState(state.name(), next);
            }
            if (!state.compensation().isEmpty()) {
                definition.requireState(state.name(), state.compensation());
            }
        }
        return definition;
    }

    private static JsonNode parse(String text) throws IOException {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IOException((e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ")
                    + e.getOriginalMessage(), e);
        }
    }

    private void requireState(String referrer, String name) throws IOException {
        if (!states.containsKey(name)) {
            throw new IOException(referrer + " refers to '" + name + "', which is not in States");
        }
    }

    public String name() {
        return json.path("Name").asText();
    }

    JsonNode json() {
        return json;
    }

    Map<String, MachineState> states() {
        return states;
    }

    String start() {
        return json.path("StartState").asText();
    }

    MachineState state(String name) {
        return Objects.requireNonNull(states.get(name));
    }

    boolean hasType(String name, Type type) {
        return states.containsKey(name) && state(name).type() == type;
    }

    boolean isCompensation(MachineState state) {
        return states.values().stream().anyMatch(other -> other.compensation().equals(state.name()));
    }

    /** The names of the states that can run after this one, except for compensations. */
    Set<String> after(MachineState state) {
        return reachable(state.successors(), MachineState::successors);
    }

    Set<String> fromStart(Function<MachineState, List<String>> edges) {
        return reachable(Collections.singletonList(start()), edges);
    }

    /** Includes the origins. */
    Set<String> reachable(List<String> origins, Function<MachineState, List<String>> edges) {
        Set<String> reached = new LinkedHashSet<>();
        Deque<String> pending = new ArrayDeque<>(origins);
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (reached.add(name)) {
                pending.addAll(edges.apply(state(name)));
            }
        }
        return reached;
    }
}
