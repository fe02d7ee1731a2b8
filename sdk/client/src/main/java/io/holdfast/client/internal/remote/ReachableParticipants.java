package io.holdfast.client.internal.remote;

import io.holdfast.client.internal.link.Participant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the participants that know the id of their fence, so that a store which is down at start-up delays only its own branches. Runs until
 * all of them do, or its thread is interrupted.
 *
 * @param listener gets all those that do, whenever there are more
 */
record ReachableParticipants(Map<String, Participant> offered,
        Consumer<Map<String, Participant>> listener) implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ReachableParticipants.class);
    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long LAST_RETRY_MILLIS = 2_000;

    @Override
    public void run() {
        Map<String, Participant> reachable = new HashMap<>();
        Map<String, String> problems = new HashMap<>();
        for (long millis = FIRST_RETRY_MILLIS;; millis = Math.min(LAST_RETRY_MILLIS, millis * 2)) {
            int before = reachable.size();
            offered.forEach((branch, participant) -> {
                if (isReachable(participant, problems)) {
                    reachable.put(branch, participant);
                }
            });
            if (reachable.size() > before) {
                listener.accept(Map.copyOf(reachable));
            }
            if (reachable.size() == offered.size()) {
                return;
            }
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static boolean isReachable(Participant participant, Map<String, String> problems) {
        try {
            participant.fence();
            return true;
        } catch (RuntimeException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(problems.put(participant.branch(), problem))) {
                LOG.warn("Branch {} cannot receive calls in this instance: {}. Retrying", participant.branch(),
                        problem);
            }
            return false;
        }
    }
}
