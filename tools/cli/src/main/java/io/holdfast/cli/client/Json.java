package io.holdfast.cli.client;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** JSON of requests, answers and the output of commands. */
public final class Json {

    /** Thread-safe. */
    public static final JsonMapper MAPPER = new JsonMapper();

    private Json() {
    }

    /** A new JSON object. */
    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
