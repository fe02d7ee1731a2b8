package io.holdfast.agent.lifecycle;

import io.holdfast.agent.hook.Completion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Follows the nested refreshes and Spring Boot runs of one thread. Their contexts have started when the outermost one ends. */
final class Startup {

    private final Readiness readiness;
    private final Deque<Object> refreshing = new ArrayDeque<>();
    private final List<Object> contextsWithSeata = new ArrayList<>();
    private int depth;

    Startup(Readiness readiness) {
        this.readiness = readiness;
    }

    Completion enterRun() {
        depth++;
        return () -> {
            if (--depth == 0) {
                contextsWithSeata.forEach(readiness::started);
                contextsWithSeata.clear();
            }
        };
    }

    Completion enterRefresh(Object context) {
        refreshing.push(context);
        Completion leave = enterRun();
        return () -> {
            refreshing.pop();
            leave.run();
        };
    }

    /** Other contexts, such as those of Feign clients, start and close while the application runs. */
    void noteUseOfSeata() {
        Object context = refreshing.peek();
        if (context != null) {
            contextsWithSeata.add(context);
            readiness.starting(context);
        }
    }
}
