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

    /** A runner can wait for its own transactions. A request on another thread would miss what the runner has yet to set up. */
    void noteBranch(String xid) {
        if (depth > 0) {
            readiness.joined(xid);
        }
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
