package io.holdfast.check.internal;

import static io.holdfast.check.Manner.HEARD;
import static io.holdfast.check.Manner.UNHEARD;
import static io.holdfast.check.internal.Move.CANCEL;
import static io.holdfast.check.internal.Move.CONFIRM;
import static io.holdfast.check.internal.Move.TRY;

import io.holdfast.api.Mode;
import io.holdfast.check.Manner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Every sequence of calls that callers, networks and coordinators can cause. */
public final class Sequences {

    private static final int MOST_CALLS = 5;
    /** With something that happens to one of them. */
    private static final int MOST_DISTURBED_CALLS = 4;
    /** Two calls at once do not always meet. */
    private static final int RACES = 10;
    private static final Comparator<Sequence> SHORTEST_FIRST = Comparator.comparingInt(Sequence::deliveries)
            // So that a disturbance is only blamed for what is right without it.
            .thenComparing(sequence -> !sequence.isPlain());

    private final List<Sequence> all = new ArrayList<>();
    private final Set<Manner> manners;
    private final boolean canRestart;

    public Sequences(Mode mode, Set<Manner> manners, boolean canRestart) {
        this.manners = manners;
        this.canRestart = canRestart;
        extend(List.of(), Standing.NEW, mode);
        all.addAll(ofTwoBranches());
        for (int i = 0; i < RACES; i++) {
            all.add(Sequence.of(new Step.Pair(0, TRY, TRY), new Step.Pair(0, CANCEL, CANCEL)));
        }
        all.sort(SHORTEST_FIRST);
    }

    private void extend(List<Move> calls, Standing standing, Mode mode) {
        if (!calls.isEmpty()) {
            all.add(Sequence.plain(calls));
        }
        if (calls.size() > 1 && calls.size() <= MOST_DISTURBED_CALLS) {
            addDisturbed(calls);
            addAtOnce(calls);
        }
        if (calls.size() == MOST_CALLS) {
            return;
        }
        for (Move next : Move.values()) {
            if (isLegal(standing, next) && (next != CONFIRM || mode == Mode.TCC)) {
                List<Move> longer = new ArrayList<>(calls);
                longer.add(next);
                extend(longer, standing.after(next), mode);
            }
        }
    }

    private static boolean isLegal(Standing standing, Move next) {
        return switch (next) {
            case TRY -> true;
            case CONFIRM -> standing == Standing.HELD || standing == Standing.CONFIRMED;
            case CANCEL -> standing != Standing.CONFIRMED;
        };
    }

    /** Something happens to one call; the last one is answered. */
    private void addDisturbed(List<Move> calls) {
        for (Manner manner : manners) {
            for (int disturbed = 0; disturbed < calls.size() - 1; disturbed++) {
                List<Step> steps = new ArrayList<>(Sequence.plain(calls).steps());
                steps.set(disturbed, new Step.Call(0, calls.get(disturbed), manner));
                // A caller confirms only if it has heard that its Try is done.
                int confirm = calls.indexOf(CONFIRM);
                boolean isHeard = confirm < 0 || Collections.frequency(calls.subList(0, confirm), TRY) > 1
                        || disturbed >= confirm;
                if (manner != HEARD && isHeard) {
                    all.add(new Sequence(steps));
                }
            }
        }
    }

    private void addAtOnce(List<Move> calls) {
        Standing standing = Standing.NEW;
        for (int i = 0; i < calls.size() - 1; i++) {
            Move one = calls.get(i);
            Move other = calls.get(i + 1);
            // The other order is the same pair.
            if (one.compareTo(other) <= 0 && isLegal(standing, other) && isLegal(standing.after(other), one)) {
                List<Step> steps = new ArrayList<>(Sequence.plain(calls).steps());
                steps.remove(i + 1);
                steps.set(i, new Step.Pair(0, one, other));
                all.add(new Sequence(steps));
            }
            standing = standing.after(one);
        }
    }

    /** Another branch of the same transaction, and one with the same id in another transaction. */
    private static List<Sequence> ofTwoBranches() {
        List<Sequence> sequences = new ArrayList<>();
        for (int other = 1; other <= 2; other++) {
            sequences.add(Sequence.of(heard(0, CANCEL), heard(other, TRY), heard(other, CANCEL)));
            sequences.add(Sequence.of(heard(0, TRY), heard(other, CANCEL), heard(0, TRY), heard(0, CANCEL)));
            sequences.add(Sequence.of(heard(0, TRY), heard(other, TRY), heard(0, CANCEL), heard(other, TRY),
                    heard(other, CANCEL)));
        }
        return sequences;
    }

    private static Step heard(int branch, Move move) {
        return Step.Call.heard(branch, move);
    }

    /** Those that leave everything as it was. */
    public List<Sequence> returning() {
        return all.stream().filter(sequence -> !sequence.confirms()).toList();
    }

    /** Those that use up what they confirm. */
    public List<Sequence> confirming() {
        return all.stream().filter(Sequence::confirms).toList();
    }

    /** The few with a Confirm that tell most, for participants that have little. */
    public List<Sequence> tellingConfirms() {
        List<Step> lost = new ArrayList<>();
        lost.add(heard(0, TRY));
        if (canRestart) {
            lost.add(new Step.Restart());
        }
        manners.stream().filter(manner -> manner != HEARD && manner != UNHEARD)
                .forEach(manner -> lost.add(new Step.Call(0, CONFIRM, manner)));
        lost.add(new Step.Call(0, CONFIRM, UNHEARD));
        if (canRestart) {
            lost.add(new Step.Restart());
        }
        lost.add(heard(0, CONFIRM));
        lost.add(heard(0, TRY));
        return List.of(
                Sequence.of(heard(0, TRY), heard(1, TRY), heard(0, CONFIRM), heard(1, CANCEL), heard(0, CONFIRM)),
                Sequence.of(heard(0, TRY), new Step.Pair(0, CONFIRM, CONFIRM), new Step.Pair(0, TRY, CONFIRM)),
                new Sequence(lost));
    }

    /** What a restart must not forget. */
    public Sequence overRestarts() {
        return Sequence.of(heard(0, TRY), heard(1, CANCEL), new Step.Restart(), heard(0, TRY), heard(1, TRY),
                heard(0, CANCEL), new Step.Restart(), heard(0, TRY), heard(0, CANCEL), heard(1, TRY));
    }
}
