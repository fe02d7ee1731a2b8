package io.holdfast.spring.internal.workflow;

import io.holdfast.fence.internal.workflow.RunChecks;
import io.holdfast.spring.internal.analysis.QueryResult;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read between the steps of a workflow, for check P17.
 *
 * @param used   by the names of the steps so far, the fields that the workflow may still use
 * @param change describes what differs in these fields in the transaction of a step; null if the read cannot be repeated there
 */
record WatchedRead(String name, QueryResult result, Function<List<String>, Set<Field>> used,
        @Nullable Function<Set<Field>, Optional<String>> change) implements RunChecks.Read {

    @Override
    public void verify(List<String> steps) {
        Optional<String> changed = change == null ? Optional.empty() : change.apply(used.apply(steps));
        if (changed.isPresent()) {
            throw new IllegalStateException("[holdfast " + DecidingReads.CODE + "] " + changed.get()
                    + " has changed by the end of step \"" + steps.get(steps.size() - 1)
                    + "\". The workflow read it between steps and uses it there or in a later step, where a replay"
                    + " would see the new value. Read it in a step that returns it. If nothing depends on it, set "
                    + CheckSwitches.SETTING + "=" + DecidingReads.CODE);
        }
    }

    @Override
    public Map<String, String> values(List<String> steps) {
        Map<String, String> values = new LinkedHashMap<>();
        // The two kinds are recorded with different steps, so they are numbered separately.
        String source = (isVerifiable() ? " of " : " of query ") + name;
        result.texts(used.apply(steps)).forEach((column, text) -> values.put(column + source, text));
        return values;
    }

    @Override
    public boolean isVerifiable() {
        return change != null;
    }
}
