package io.holdfast.check.internal;

import io.holdfast.check.Amounts;
import io.holdfast.check.Finding;
import io.holdfast.check.Invariant;
import io.holdfast.check.Manner;
import io.holdfast.check.NotCheckableException;
import io.holdfast.check.Reply;
import io.holdfast.check.Rule;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One sequence of calls to new branches. After each step it knows in which ways the participant may stand, and so which answers and which
 * amounts are right.
 */
public final class Trial {

    private final Courier courier;
    private final Lesson lesson;
    private final @Nullable Invariant invariant;
    private final String gid;
    private final Amounts before;
    private final Map<Integer, EnumSet<Standing>> standings = new LinkedHashMap<>();
    /** Calls whose callers have gone; each may take effect at any time. */
    private final Map<Integer, EnumSet<Move>> unheard = new HashMap<>();
    private final List<Finding.Line> lines = new ArrayList<>();
    private @Nullable Rule blamed;
    private boolean isDisturbed;
    private boolean hasPair;
    private @Nullable Finding refused;

    /** @param gid of a transaction that is new */
    public Trial(Courier courier, Lesson lesson, @Nullable Invariant invariant, String gid)
            throws NotCheckableException, InterruptedException {
        this.courier = courier;
        this.lesson = lesson;
        this.invariant = invariant;
        this.gid = gid;
        this.before = courier.amounts();
    }

    /** The second branch is one of the same transaction, the others are the first ones of other transactions. */
    private Courier.Key key(int branch) {
        return switch (branch) {
            case 0 -> new Courier.Key(gid, "01");
            case 1 -> new Courier.Key(gid, "02");
            default -> new Courier.Key(gid + "-" + branch, "01");
        };
    }

    private EnumSet<Standing> standing(int branch) {
        return standings.computeIfAbsent(branch, one -> EnumSet.of(Standing.NEW));
    }

    /** Whatever is wrong from now on breaks this rule. */
    public void blame(Rule rule) {
        blamed = rule;
    }

    /**
     * The Try of a new branch was rejected, and nothing has moved. That is right if there is nothing left to take. If there is, this is what
     * is wrong.
     */
    public @Nullable Finding refused() {
        return refused;
    }

    /** Replaces the lines so far by one, because they are all alike. */
    public void summarize(String call) {
        if (!lines.isEmpty()) {
            Finding.Line last = lines.get(lines.size() - 1);
            lines.clear();
            lines.add(new Finding.Line(call, last.reply(), last.amounts(), ""));
        }
    }

    /** Plays steps until one goes wrong; returns that, or null. Ends early at a {@link #refused} Try. */
    public @Nullable Finding play(List<Step> steps) throws NotCheckableException, InterruptedException {
        for (Step step : steps) {
            Finding finding = play(step);
            if (finding != null || refused != null) {
                return finding;
            }
        }
        return null;
    }

    public @Nullable Finding play(Step step) throws NotCheckableException, InterruptedException {
        refused = null;
        return switch (step) {
            case Step.Call call when call.manner() == Manner.HEARD ->
                heard(call.branch(), call.move(), courier.heard(key(call.branch()), call.move()));
            case Step.Call call -> disturbed(call);
            case Step.Pair pair -> atOnce(pair);
            case Step.Restart restart -> {
                isDisturbed = true;
                courier.subject().restart();
                yield judge("Restart", "", "", rule(Rule.R10));
            }
        };
    }

    /** A Try with a payload that has to be rejected. */
    public @Nullable Finding rejected(int branch) throws NotCheckableException, InterruptedException {
        return heard(branch, Move.TRY, courier.heard(key(branch), Move.TRY, true));
    }

    private @Nullable Finding heard(int branch, Move move, Reply reply)
            throws NotCheckableException, InterruptedException {
        EnumSet<Standing> from = standing(branch);
        Rule rule = rule(plainRule(move, from));
        String call = name(branch) + move.word(courier.mode());
        if (reply.status() == Replies.REFUSED && move == Move.TRY && from.contains(Standing.NEW)
                && from.stream().noneMatch(one -> one.answer(move) == Replies.REFUSED)) {
            Finding moved = judge(call, Replies.summary(reply), "", blamed == null ? Rule.R9 : blamed);
            refused = moved != null ? null : new Finding(rule, withExpectation(reply));
            return moved;
        }
        EnumSet<Standing> fitting = EnumSet.noneOf(Standing.class);
        EnumSet<Standing> all = EnumSet.noneOf(Standing.class);
        Set<String> answers = new LinkedHashSet<>();
        for (Standing one : from) {
            all.add(one.after(move));
            answers.add(Integer.toString(one.answer(move)));
            if (one.answer(move) == reply.status()) {
                fitting.add(one.after(move));
            }
        }
        standings.put(branch, fitting.isEmpty() ? all : fitting);
        settle(branch);
        return fitting.isEmpty()
                ? judge(call, Replies.withDetail(reply), String.join(" or ", answers), rule)
                : judge(call, Replies.summary(reply), "", rule);
    }

    private List<Finding.Line> withExpectation(Reply reply) {
        List<Finding.Line> all = new ArrayList<>(lines);
        Finding.Line last = all.remove(all.size() - 1);
        all.add(new Finding.Line(last.call(), Replies.withDetail(reply), last.amounts(),
                Integer.toString(Replies.DONE)));
        return all;
    }

    private @Nullable Finding disturbed(Step.Call call) throws NotCheckableException, InterruptedException {
        isDisturbed = true;
        Rule rule = rule(Rule.R10);
        Reply unused = courier.once(key(call.branch()), call.move(), call.manner());
        EnumSet<Standing> from = standing(call.branch());
        EnumSet<Standing> to = EnumSet.copyOf(from);
        from.forEach(one -> to.add(one.after(call.move())));
        standings.put(call.branch(), to);
        if (call.manner() == Manner.UNHEARD) {
            unheard.computeIfAbsent(call.branch(), one -> EnumSet.noneOf(Move.class)).add(call.move());
            settle(call.branch());
        }
        return judge(name(call.branch()) + call.move().word(courier.mode()) + ReportText.suffix(call.manner()), "", "",
                rule);
    }

    /** Adds what the participant may have come to by calls that nobody waits for. */
    private void settle(int branch) {
        EnumSet<Standing> now = standing(branch);
        for (Move move : unheard.getOrDefault(branch, EnumSet.noneOf(Move.class))) {
            for (Standing one : EnumSet.copyOf(now)) {
                now.add(one.after(move));
            }
        }
    }

    private @Nullable Finding atOnce(Step.Pair pair) throws NotCheckableException, InterruptedException {
        hasPair = true;
        List<Reply> replies = courier.atOnce(key(pair.branch()), pair.one(), pair.other());
        EnumSet<Standing> fitting = EnumSet.noneOf(Standing.class);
        EnumSet<Standing> all = EnumSet.noneOf(Standing.class);
        Set<String> answers = new LinkedHashSet<>();
        for (Standing from : standing(pair.branch())) {
            for (boolean isOneFirst : new boolean[]{true, false}) {
                Standing between = from.after(isOneFirst ? pair.one() : pair.other());
                Standing to = between.after(isOneFirst ? pair.other() : pair.one());
                int one = (isOneFirst ? from : between).answer(pair.one());
                int other = (isOneFirst ? between : from).answer(pair.other());
                all.add(to);
                answers.add(one + ", " + other);
                if (one == replies.get(0).status() && other == replies.get(1).status()) {
                    fitting.add(to);
                }
            }
        }
        String call = name(pair.branch()) + pair.one().word(courier.mode()) + " and "
                + pair.other().word(courier.mode()) + " concurrently";
        String said = replies.stream().map(Replies::summary).collect(Collectors.joining(", "));
        boolean isAllRejected = pair.one() == Move.TRY && pair.other() == Move.TRY
                && replies.stream().allMatch(reply -> reply.status() == Replies.REFUSED);
        if (isAllRejected && standing(pair.branch()).contains(Standing.NEW)) {
            Finding moved = judge(call, said, "", Rule.R9);
            refused = moved != null ? null : new Finding(rule(Rule.R8), withExpectation(replies.get(0)));
            return moved;
        }
        standings.put(pair.branch(), fitting.isEmpty() ? all : fitting);
        settle(pair.branch());
        return judge(call, said, fitting.isEmpty() ? String.join(" or ", answers) : "", rule(Rule.R8));
    }

    /** The rule that a step without disturbance is about. */
    private static Rule plainRule(Move move, Set<Standing> from) {
        Standing standing = from.iterator().next();
        return switch (move) {
            case TRY -> switch (standing) {
                case NEW -> Rule.R11;
                case HELD, CONFIRMED -> Rule.R3;
                case RELEASED, REFUSING -> Rule.R7;
            };
            case CONFIRM -> standing == Standing.CONFIRMED ? Rule.R4 : Rule.R1;
            case CANCEL -> switch (standing) {
                case NEW -> Rule.R6;
                case HELD, CONFIRMED -> Rule.R2;
                case RELEASED, REFUSING -> Rule.R5;
            };
        };
    }

    /** Every sequence is played without disturbance first, so the disturbance is to blame. */
    private Rule rule(Rule plain) {
        if (blamed != null) {
            return blamed;
        }
        if (isDisturbed) {
            return Rule.R10;
        }
        if (standings.size() > 1) {
            return Rule.R11;
        }
        return hasPair ? Rule.R8 : plain;
    }

    private String name(int branch) {
        return switch (branch) {
            case 0 -> "";
            case 1 -> "other branch: ";
            default -> "other transaction: ";
        };
    }

    /**
     * Reads the amounts and compares them.
     *
     * @param answer the right answer if the participant gave another one; else empty
     */
    private @Nullable Finding judge(String call, String reply, String answer, Rule rule)
            throws NotCheckableException, InterruptedException {
        if (!unheard.isEmpty()) {
            courier.subject().settle();
        }
        Amounts now = courier.amounts();
        Map<String, BigDecimal> wrong = wrong(now);
        List<String> expected = new ArrayList<>();
        if (!answer.isEmpty()) {
            expected.add(answer);
        }
        wrong.forEach((name, amount) -> expected.add(name + " " + ReportText.amount(amount)));
        boolean isBroken = !expected.isEmpty();
        boolean isKept = isBroken || invariant == null || !invariant.holds(before) || invariant.holds(now);
        if (!isKept) {
            expected.add(String.valueOf(invariant));
        }
        lines.add(new Finding.Line(call, reply, now, String.join(", ", expected)));
        return expected.isEmpty() ? null : new Finding(isBroken ? rule : Rule.R12, lines);
    }

    /** The amounts that fit no possible standing, with the nearest right values. What is not known yet is learnt. */
    private Map<String, BigDecimal> wrong(Amounts now) {
        Amounts moved = now.minus(before);
        if (standings.size() == 1) {
            EnumSet<Standing> only = standings.values().iterator().next();
            Standing standing = only.iterator().next();
            if (only.size() == 1 && !lesson.knows(standing)) {
                return added(lesson.learn(standing, moved));
            }
        }
        Map<String, BigDecimal> nearest = null;
        for (Amounts right : possibleMoves()) {
            Map<String, BigDecimal> wrong = new LinkedHashMap<>();
            for (String name : moved.differing(right)) {
                if (!lesson.isCounter(name)) {
                    wrong.put(name, right.get(name));
                }
            }
            if (nearest == null || wrong.size() < nearest.size()) {
                nearest = wrong;
            }
        }
        return nearest == null ? Map.of() : added(nearest);
    }

    private Map<String, BigDecimal> added(Map<String, BigDecimal> moves) {
        Map<String, BigDecimal> amounts = new LinkedHashMap<>();
        moves.forEach((name, move) -> amounts.put(name, before.get(name).add(move)));
        return amounts;
    }

    private List<Amounts> possibleMoves() {
        List<Amounts> sums = List.of(Amounts.NONE);
        for (EnumSet<Standing> standing : standings.values()) {
            List<Amounts> next = new ArrayList<>();
            for (Amounts sum : sums) {
                for (Standing one : standing) {
                    next.add(sum.plus(lesson.of(one)));
                }
            }
            sums = next;
        }
        return sums;
    }

    /** Ends what is open, as a coordinator would, so that the next sequence finds as much as this one. */
    public void tidy() throws InterruptedException {
        for (Map.Entry<Integer, EnumSet<Standing>> branch : standings.entrySet()) {
            EnumSet<Standing> standing = branch.getValue();
            if (standing.contains(Standing.CONFIRMED)) {
                if (standing.size() > 1) {
                    Reply unused = courier.heard(key(branch.getKey()), Move.CONFIRM);
                }
            } else if (standing.contains(Standing.HELD) || !lines.isEmpty() && !lastIsRight()) {
                // Once is enough: a participant that fails here has failed before.
                Reply unused = courier.once(key(branch.getKey()), Move.CANCEL, Manner.HEARD);
            }
        }
    }

    private boolean lastIsRight() {
        return lines.get(lines.size() - 1).expected().isEmpty();
    }
}
