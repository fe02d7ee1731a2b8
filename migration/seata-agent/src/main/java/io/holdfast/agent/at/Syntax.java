package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import org.jspecify.annotations.Nullable;

/** Reads the syntax tree that the client has built with Druid's parser. */
final class Syntax {

    private static final Member GET_TREE = Member.field("ast");
    private static final Member GET_SIMPLE_NAME = Member.method("getSimpleName");

    private Syntax() {
    }

    /** Returns null if the client uses another parser. */
    static @Nullable Object treeOf(@Nullable Object recognizer) {
        return recognizer != null && GET_TREE.existsIn(recognizer) ? GET_TREE.get(recognizer) : null;
    }

    /** Returns the name without qualifier and quotes, or null if the expression is no column. */
    static @Nullable String columnOf(Object expression) {
        if (!GET_SIMPLE_NAME.existsIn(expression)) {
            return null;
        }
        String name = (String) GET_SIMPLE_NAME.get(expression);
        return name.startsWith("`") || name.startsWith("\"") ? name.substring(1, name.length() - 1) : name;
    }
}
