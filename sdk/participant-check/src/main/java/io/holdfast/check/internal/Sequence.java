package io.holdfast.check.internal;

import io.holdfast.check.Manner;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Steps in their order. */
public record Sequence(List<Step> steps) {

    public Sequence {
        steps = List.copyOf(steps);
    }

    static Sequence of(Step... steps) {
        return new Sequence(List.of(steps));
    }

    /** Calls of one branch, one after the other. */
    public static Sequence plain(Move... moves) {
        return plain(List.of(moves));
    }

    static Sequence plain(List<Move> moves) {
        return new Sequence(moves.stream().<Step>map(move -> Step.Call.heard(0, move)).toList());
    }

    /** Whether it uses up what Confirm makes final. */
    boolean confirms() {
        return steps.stream().anyMatch(step -> switch (step) {
            case Step.Call call -> call.move() == Move.CONFIRM;
            case Step.Pair pair -> pair.one() == Move.CONFIRM || pair.other() == Move.CONFIRM;
            case Step.Restart restart -> false;
        });
    }

    int deliveries() {
        return steps.stream().mapToInt(step -> step instanceof Step.Pair ? 2 : 1).sum();
    }

    public boolean isOfOneBranch() {
        return steps.stream().allMatch(step -> switch (step) {
            case Step.Call call -> call.branch() == 0;
            case Step.Pair pair -> pair.branch() == 0;
            case Step.Restart restart -> true;
        });
    }

    /** Whether nothing happens to any call. */
    public boolean isPlain() {
        return steps.stream().allMatch(step -> step instanceof Step.Call call && call.manner() == Manner.HEARD);
    }

    /** The orders in which the calls of one branch may take effect. */
    public Set<List<Move>> orders(int branch) {
        Set<List<Move>> orders = new LinkedHashSet<>();
        orders.add(List.of());
        List<Move> late = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            switch (steps.get(i)) {
                case Step.Call call when call.branch() == branch && call.manner() == Manner.HEARD ->
                    orders = with(orders, call.move());
                case Step.Call call when call.branch() == branch -> {
                    orders.addAll(with(orders, call.move()));
                    late.add(call.move());
                }
                case Step.Pair pair when pair.branch() == branch -> {
                    Set<List<Move>> both = with(with(orders, pair.one()), pair.other());
                    both.addAll(with(with(orders, pair.other()), pair.one()));
                    orders = both;
                }
                case Step.Call call -> {
                }
                case Step.Pair pair -> {
                }
                case Step.Restart restart -> {
                }
            }
        }
        for (Move move : late) {
            orders.addAll(with(orders, move));
        }
        return orders;
    }

    private static Set<List<Move>> with(Set<List<Move>> orders, Move move) {
        Set<List<Move>> longer = new LinkedHashSet<>();
        for (List<Move> order : orders) {
            List<Move> next = new ArrayList<>(order);
            next.add(move);
            longer.add(next);
        }
        return longer;
    }
}
