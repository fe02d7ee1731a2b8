package io.holdfast.engine.dispatch;

import io.holdfast.core.Outcome.Obligation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The calls that are owed, by transaction. Owned by the dispatcher. */
final class OwedCalls {

    private final Map<String, List<Task>> byGid = new HashMap<>();

    void add(Task task) {
        byGid.computeIfAbsent(task.gid(), g -> new ArrayList<>(2)).add(task);
    }

    /** The calls of one transaction, in the order in which they were added. Not a copy. */
    List<Task> of(String gid) {
        return byGid.getOrDefault(gid, List.of());
    }

    /** One list for each transaction. Not a copy. */
    Collection<List<Task>> all() {
        return byGid.values();
    }

    void replace(Task task, Task replacement) {
        of(task.gid()).replaceAll(each -> each == task ? replacement : each);
    }

    /** Removes the calls of an obligation, and returns the other calls of its transaction. */
    List<Task> remove(Obligation obligation, Consumer<Task> removed) {
        String gid = obligation.transaction().gid();
        List<Task> tasks = of(gid);
        for (Iterator<Task> i = tasks.iterator(); i.hasNext();) {
            Task task = i.next();
            if (task.is(obligation)) {
                i.remove();
                removed.accept(task);
            }
        }
        if (tasks.isEmpty()) {
            byGid.remove(gid);
        }
        return tasks;
    }

    void clear() {
        byGid.clear();
    }
}
