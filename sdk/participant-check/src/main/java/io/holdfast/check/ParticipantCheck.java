package io.holdfast.check;

import io.holdfast.api.Mode;
import io.holdfast.check.internal.Courier;
import io.holdfast.check.internal.Courier.Key;
import io.holdfast.check.internal.Lesson;
import io.holdfast.check.internal.Move;
import io.holdfast.check.internal.Replies;
import io.holdfast.check.internal.ReportText;
import io.holdfast.check.internal.Sequence;
import io.holdfast.check.internal.Sequences;
import io.holdfast.check.internal.Step;
import io.holdfast.check.internal.Trial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a participant follows the {@linkplain Rule rules}. Fault-free runs first establish how a branch changes the amounts. Every
 * other call sequence must then have the same effect as the fault-free run with the same outcome. Single-use and not thread-safe.
 *
 * <pre>{@code
 * Report report = new ParticipantCheck(subject, Mode.TCC, Invariant.parse("free + held + sold = 5")).run();
 * if (!report.isKept()) {
 *     throw new AssertionError(report);
 * }
 * }</pre>
 */
public final class ParticipantCheck {

    private static final long PAUSE_WITHOUT_ANSWER_MILLIS = 5;
    /** More than all sequences with a Confirm use up. */
    private static final int MOST_HELD = 100;
    /** Branches that may be open when the participant dies. */
    private static final int MOST_OPEN = 1_000;

    private final Courier courier;
    private final Subject subject;
    private final Mode mode;
    private final @Nullable Invariant invariant;
    private final ExecutorService threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("holdfast-check-", 1).factory());
    private final String gids = "check-" + UUID.randomUUID().toString().substring(0, 8) + "-";
    private final Lesson lesson = new Lesson();
    private final Sequences sequences;
    private final Map<Rule, Finding> findings = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    /** Beginnings that are wrong: what follows them tells nothing. */
    private final Set<List<Move>> wrongOrders = new HashSet<>();
    private final Set<List<Step>> wrongSteps = new HashSet<>();
    private int transactions;
    private int played;
    private int withoutSupply;
    private boolean isUsedUp;

    /** @param invariant null for none */
    public ParticipantCheck(Subject subject, Mode mode, @Nullable Invariant invariant) {
        this.subject = subject;
        this.mode = mode;
        this.invariant = invariant;
        courier = new Courier(subject, mode, threads);
        sequences = new Sequences(mode, subject.manners(), subject.canRestart());
    }

    /**
     * Runs the check. This changes the participant's data: confirmed branches consume resources, and all others are cancelled.
     *
     * @throws NotCheckableException if a precondition is not met; this says nothing about the participant's correctness
     */
    public Report run() throws NotCheckableException, InterruptedException {
        try {
            requireQuiet();
            playFirst();
            playAll(sequences.returning());
            if (isUsedUp && findings.isEmpty()) {
                throw new NotCheckableException("the participant ran out of resources after " + played
                        + " sequences, although each sequence released everything. Check an instance that has no"
                        + " other traffic");
            }
            int supply = reject();
            if (subject.canRestart() && !isUsedUp) {
                play(sequences.overRestarts());
                restartUnderLoad();
            }
            if (mode == Mode.TCC) {
                confirm(supply);
            }
        } finally {
            threads.shutdownNow();
        }
        if (findings.isEmpty() && lesson.moved().isEmpty()) {
            throw new NotCheckableException("no call changes any of the watched amounts: "
                    + String.join(", ", courier.amounts().names()) + ". Watch the amounts that the payload affects");
        }
        if (invariant == null) {
            notes.add(Rule.R12 + ", because there is no invariant");
        }
        if (withoutSupply > 0) {
            notes.add(withoutSupply + " sequences, because the participant ran out of resources");
        }
        return new Report(subject.name(), mode, List.copyOf(findings.values()), notes, played, lesson.moved());
    }

    private void requireQuiet() throws NotCheckableException, InterruptedException {
        Amounts amounts = courier.amounts();
        Set<String> moving = amounts.differing(courier.amounts());
        if (!moving.isEmpty()) {
            throw new NotCheckableException("these amounts change without a call: " + String.join(", ", moving)
                    + ". Check an instance that has no other traffic");
        }
        try {
            if (invariant != null && !invariant.holds(amounts)) {
                throw new NotCheckableException("the invariant \"" + invariant
                        + "\" does not hold before the first call: " + amounts);
            }
        } catch (IllegalArgumentException e) {
            throw new NotCheckableException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The first plain run. If its Try fails, the reason is address, payload or supply, and no rule. */
    private void playFirst() throws NotCheckableException, InterruptedException {
        Trial trial = newTrial();
        Finding finding = trial.play(heard(0, Move.TRY));
        Finding refused = trial.refused();
        if (refused != null) {
            throw new NotCheckableException("the first " + Move.TRY.word(mode) + " was rejected: "
                    + last(refused).reply() + ". Make sure that the participant has enough of the resource that the"
                    + " payload reserves");
        }
        if (finding != null && finding.rule() != Rule.R12) {
            throw new NotCheckableException("the first " + Move.TRY.word(mode) + " got " + last(finding).reply()
                    + " instead of 200. Check the address and the payload");
        }
        end(Sequence.plain(Move.TRY, Move.CANCEL), trial,
                finding == null ? trial.play(heard(0, Move.CANCEL)) : finding);
    }

    private static Finding.Line last(Finding finding) {
        return finding.lines().get(finding.lines().size() - 1);
    }

    private static Step heard(int branch, Move move) {
        return Step.Call.heard(branch, move);
    }

    private Trial newTrial() throws NotCheckableException, InterruptedException {
        return new Trial(courier, lesson, invariant, gids + ++transactions);
    }

    private void playAll(Collection<Sequence> some) throws NotCheckableException, InterruptedException {
        for (Sequence sequence : some) {
            play(sequence);
        }
    }

    private void play(Sequence sequence) throws NotCheckableException, InterruptedException {
        if (isUsedUp) {
            withoutSupply++;
        } else if (!isKnownToBeWrong(sequence)) {
            Trial trial = newTrial();
            end(sequence, trial, trial.play(sequence.steps()));
        }
    }

    private boolean isKnownToBeWrong(Sequence sequence) {
        for (int length = 1; length <= sequence.steps().size(); length++) {
            if (wrongSteps.contains(sequence.steps().subList(0, length))) {
                return true;
            }
        }
        for (int branch = 0; branch <= 2; branch++) {
            for (List<Move> order : sequence.orders(branch)) {
                for (int length = 1; length <= order.size(); length++) {
                    if (wrongOrders.contains(order.subList(0, length))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private void end(Sequence sequence, Trial trial, @Nullable Finding finding) throws InterruptedException {
        played++;
        Finding wrong = finding;
        Finding refused = trial.refused();
        if (refused != null) {
            // Right if there is nothing left to take. Then another transaction gets nothing either.
            wrong = hasSupply() ? refused : null;
        }
        trial.tidy();
        if (wrong != null) {
            note(wrong);
            List<Step> steps = sequence.steps().subList(0, Math.min(wrong.lines().size(), sequence.steps().size()));
            wrongSteps.add(steps);
            Sequence beginning = new Sequence(steps);
            if (beginning.isOfOneBranch() && beginning.isPlain()) {
                wrongOrders.addAll(beginning.orders(0));
            }
        } else if (refused != null) {
            played--;
            withoutSupply++;
            isUsedUp = !hasSupply();
        }
    }

    private void note(Finding finding) {
        findings.merge(finding.rule(), finding,
                (known, next) -> next.lines().size() < known.lines().size() ? next : known);
    }

    private boolean hasSupply() throws InterruptedException {
        transactions++;
        // An id that no other branch has: the participant may look at it alone.
        Key key = new Key(gids + transactions, "supply-" + transactions);
        boolean isTaken = courier.heard(key, Move.TRY).status() == Replies.DONE;
        Reply unused = courier.heard(key, Move.CANCEL);
        return isTaken;
    }

    /**
     * Takes until a Try is rejected, and looks at what that leaves.
     *
     * @return how much could be taken, at most {@value #MOST_HELD}
     */
    private int reject() throws NotCheckableException, InterruptedException {
        int most = isUsedUp ? 0 : MOST_HELD;
        Trial trial = newTrial();
        Finding finding = null;
        int held = 0;
        while (held < most && finding == null) {
            finding = trial.play(heard(held, Move.TRY));
            if (trial.refused() != null) {
                break;
            }
            held++;
        }
        if (finding == null && trial.refused() == null && subject.canBeRejected()) {
            finding = trial.rejected(held);
            if (finding == null && trial.refused() == null) {
                trial.tidy();
                throw new NotCheckableException("the participant accepted the payload that it should reject");
            }
        }
        if (finding == null && trial.refused() != null) {
            trial.summarize(Move.TRY.word(mode) + " until one is rejected");
            finding = afterRejected(trial, held);
        } else if (finding == null) {
            notes.add(Rule.R9 + ", because no " + Move.TRY.word(mode) + " was rejected");
        }
        played++;
        trial.tidy();
        if (finding != null) {
            note(finding);
        }
        return held;
    }

    private @Nullable Finding afterRejected(Trial trial, int held) throws NotCheckableException, InterruptedException {
        List<Step> released = new ArrayList<>();
        for (int branch = 0; branch < held; branch++) {
            released.add(heard(branch, Move.CANCEL));
        }
        Finding finding = null;
        if (held > 0) {
            trial.blame(Rule.R3);
            finding = trial.play(heard(0, Move.TRY));
        }
        trial.blame(Rule.R9);
        if (finding == null && !wrongOrders.contains(List.of(Move.CANCEL))) {
            finding = trial.play(heard(held, Move.CANCEL));
        }
        if (finding == null) {
            trial.blame(Rule.R11);
            finding = trial.play(released);
            trial.blame(Rule.R9);
        }
        // Now there would be enough for it.
        return finding == null && !isKnownToBeWrong(Sequence.plain(Move.CANCEL, Move.TRY))
                ? trial.play(heard(held, Move.TRY))
                : finding;
    }

    /** Lets the participant die while it works. Every branch is cancelled in the end, so nothing may have moved. */
    private void restartUnderLoad() throws NotCheckableException, InterruptedException {
        Amounts before = courier.amounts();
        Future<?> restart = threads.submit(() -> {
            subject.restart();
            return null;
        });
        List<Key> open = new ArrayList<>();
        int branches = 0;
        while (!restart.isDone() && open.size() < MOST_OPEN) {
            Key key = new Key(gids + ++transactions, "01");
            branches++;
            Reply tried = courier.once(key, Move.TRY, Manner.HEARD);
            if (tried.status() != Replies.DONE
                    || courier.once(key, Move.CANCEL, Manner.HEARD).status() != Replies.DONE) {
                open.add(key);
                TimeUnit.MILLISECONDS.sleep(PAUSE_WITHOUT_ANSWER_MILLIS);
            }
        }
        try {
            restart.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NotCheckableException notBack) {
                throw notBack;
            }
            throw new IllegalStateException("the restart failed", e);
        }
        for (Key key : open) {
            Reply unused = courier.heard(key, Move.CANCEL);
        }
        played++;
        Amounts after = courier.amounts();
        List<String> expected = after.differing(before).stream().filter(name -> !lesson.isCounter(name))
                .map(name -> name + " " + ReportText.amount(before.get(name))).toList();
        if (!expected.isEmpty()) {
            note(new Finding(Rule.R10, List.of(new Finding.Line(branches + " branches, a crash, and a "
                    + Move.CANCEL.word(mode) + " of each", "", after, String.join(", ", expected)))));
        }
    }

    /** Each Confirm uses something up. A participant that has little is asked for little. */
    private void confirm(int supply) throws NotCheckableException, InterruptedException {
        play(Sequence.plain(Move.TRY, Move.CONFIRM, Move.CONFIRM, Move.TRY, Move.CONFIRM));
        List<Sequence> telling = sequences.tellingConfirms();
        for (Sequence sequence : telling) {
            play(sequence);
            if (findings.containsKey(Rule.R11)) {
                // What branches do to each other spoils everything that follows.
                return;
            }
        }
        List<Sequence> all = sequences.confirming();
        int wanted = all.size() + telling.size() + 1;
        if (supply >= wanted) {
            playAll(all);
        } else if (findings.isEmpty()) {
            notes.add(all.size() + " more sequences with a " + Move.CONFIRM.word(mode) + ", because each consumes"
                    + " resources: the participant needs enough for " + wanted);
        }
    }
}
