package io.holdfast.router;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Finding;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Says each problem with an engine once. Its clients only hear "later", for ever if a token is wrong. Thread-safe.
 */
final class Troubles {

    private static final Logger LOG = System.getLogger(Troubles.class.getName());

    private final Map<String, String> present = new ConcurrentHashMap<>();

    /** A question to an engine. */
    interface Question<A> {
        A ask() throws EngineException;
    }

    /** The answer; null without one. */
    <A> @Nullable A ask(String upstream, Question<A> question) {
        try {
            A answer = question.ask();
            if (!present.isEmpty() && present.remove(upstream) != null) {
                LOG.log(Level.INFO, "{0} is reachable again", upstream);
            }
            return answer;
        } catch (EngineException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(present.put(upstream, problem))) {
                LOG.log(Level.WARNING, "cannot query {0}, so affected requests remain pending: {1}",
                        upstream, problem);
            }
            return null;
        }
    }

    /** Null without an answer. */
    @Nullable
    Finding find(Upstream<?> upstream, String gid) {
        return ask(upstream.name(), () -> upstream.engine().find(gid));
    }

    /** Whether this gid can certainly never begin. */
    boolean forbid(Upstream<?> upstream, String gid) {
        return upstream.engine().provesAbsence()
                && Boolean.TRUE.equals(ask(upstream.name(), () -> upstream.engine().forbid(gid, upstream.mode())));
    }
}
