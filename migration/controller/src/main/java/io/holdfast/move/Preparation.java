package io.holdfast.move;

import io.holdfast.migration.GidRules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Makes the new engines treat requests as the old ones do, before they receive more traffic. */
final class Preparation {

    private Preparation() {
    }

    /** Reports each change, and returns a message for each failure or conflict. */
    static List<String> run(Context context, Consumer<String> changes) {
        List<String> problems = new ArrayList<>(Subscriptions.copy(context, changes));
        problems.addAll(GidRules.copy(context));
        return problems;
    }
}
