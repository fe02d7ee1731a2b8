package io.holdfast.client.internal.participant;

import io.holdfast.client.Outcome;
import io.holdfast.client.internal.caller.Lookups;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.workflow.RecordedReads;
import io.holdfast.client.internal.workflow.StepSagas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The Sagas that one run of an operation, step or undo has started or asked for. Thread-safe. */
public final class BranchSagas {

    private final Map<String, Supplier<Outcome<Void>>> started = new ConcurrentHashMap<>(0);
    /** Of a step: those that its earlier runs have started before they waited. */
    private final Map<String, Supplier<Outcome<Void>>> earlier = new ConcurrentHashMap<>(0);
    private final Map<String, Outcome<Void>> asked = new ConcurrentHashMap<>(0);
    private final Set<String> unanswered = ConcurrentHashMap.newKeySet(0);
    private final Set<String> messages = ConcurrentHashMap.newKeySet(0);
    /** In an undo, the Sagas of its step that the workflow has not seen confirmed. */
    private volatile StepSagas unconfirmedOfStep = StepSagas.NONE;
    private volatile @Nullable String pending;

    /** @param outcome queries it */
    void starting(String gid, Supplier<Outcome<Void>> outcome) {
        started.put(gid, outcome);
    }

    void startedEarlier(String gid, Supplier<Outcome<Void>> outcome) {
        earlier.put(gid, outcome);
    }

    public List<String> started() {
        return List.copyOf(started.keySet());
    }

    public boolean hasEarlier() {
        return !earlier.isEmpty();
    }

    private Map<String, Supplier<Outcome<Void>>> ofAllRuns() {
        Map<String, Supplier<Outcome<Void>>> all = new HashMap<>(earlier);
        all.putAll(started);
        return all;
    }

    public void sending(String gid) {
        messages.add(gid);
    }

    public boolean hasStarted() {
        return !started.isEmpty();
    }

    public boolean hasStartedOrSent() {
        return hasStarted() || !messages.isEmpty();
    }

    /** Whether all that any run has started are. */
    public boolean areConfirmed() {
        return ofAllRuns().values().stream().map(Supplier::get).allMatch(Outcome.Confirmed.class::isInstance);
    }

    public boolean areCancelled() {
        return ofAllRuns().values().stream().map(Supplier::get).allMatch(Outcome.Cancelled.class::isInstance);
    }

    public void asked(Outcome<Void> outcome) {
        asked.put(outcome.gid(), outcome);
        if (outcome.gid().equals(pending) && !(outcome instanceof Outcome.Pending)) {
            pending = null;
        }
    }

    public void queried(String gid, boolean isAnswered) {
        if (isAnswered) {
            unanswered.remove(gid);
        } else {
            unanswered.add(gid);
        }
    }

    /** Code that returns or rejects has decided, although a transaction may only have seemed pending. */
    void requireResponses() {
        if (!unanswered.isEmpty()) {
            throw new IllegalStateException(
                    "this operation or step queried the status of " + unanswered + ", but the coordinator has"
                            + " not responded");
        }
    }

    public void reportedPending(String gid) {
        pending = gid;
    }

    /** The last transaction whose outcome {@link Outcome#get} could not report; null for none. */
    public @Nullable String pending() {
        return pending;
    }

    /** An undo, Cancel or Compensate that has found a Saga undecided cannot know what to revert. It is retried. */
    public void requireNoUndecided() {
        for (Outcome<Void> outcome : asked.values()) {
            if (outcome instanceof Outcome.Pending && !started.containsKey(outcome.gid())) {
                throw new IllegalStateException("this compensation queried transaction " + outcome.gid() + ","
                        + " which may still be confirmed. The compensation is retried until that transaction is"
                        + " decided");
            }
        }
    }

    /** For an attempt that starts over. */
    void forgetAsked() {
        asked.clear();
        unanswered.clear();
    }

    /** What a step records. */
    public StepSagas notes(RecordedReads reads) {
        return new StepSagas(ofAllRuns().keySet().stream().filter(gid -> !isDecided(gid)).toList(),
                List.copyOf(messages),
                asked.values().stream()
                        .filter(Outcome.Confirmed.class::isInstance).map(Outcome::gid).toList(),
                reads);
    }

    private boolean isDecided(String gid) {
        return asked.containsKey(gid) && !(asked.get(gid) instanceof Outcome.Pending);
    }

    public void undoing(StepSagas unconfirmed) {
        unconfirmedOfStep = unconfirmed;
    }

    /** An undo that starts a Saga or message without looking at the Sagas of its step assumes that they have taken effect. */
    public void requireSomethingToUndo(Link link) {
        unconfirmedOfStep.open().forEach(gid -> requireConfirmed(link, gid));
        unconfirmedOfStep.messages().forEach(gid -> requireConfirmed(link, gid));
    }

    private void requireConfirmed(Link link, String gid) {
        if (isDecided(gid)) {
            return;
        }
        Outcome<Void> outcome = Lookups.outcome(link, gid);
        if (outcome == null) {
            throw refusal(gid, "is past the retention period of the coordinator and may have been cancelled");
        }
        if (outcome instanceof Outcome.Pending) {
            // Unlike an OngoingException, this rolls back what the undo has written.
            throw refusal(gid, "has not finished yet");
        }
        if (outcome instanceof Outcome.Cancelled) {
            throw refusal(gid, "was cancelled and has left nothing to revert");
        }
    }

    private static IllegalStateException refusal(String gid, String problem) {
        return new IllegalStateException("this undo starts a Saga or message, but transaction " + gid + " of its"
                + " step " + problem + ". Wait for the outcome in the step, or query it in the undo and"
                + " refund only if it is confirmed");
    }
}
