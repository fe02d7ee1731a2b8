package io.holdfast.check.testing;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A participant that keeps amounts and marks in memory, and makes at most one mistake. Thread-safe, but for that. */
public final class Warehouse {

    private static final int DONE = 200;
    private static final int REJECTED = 409;
    private static final int FAILED = 500;
    /** Wide enough for two calls to meet. */
    private static final long GAP_NANOS = 300_000;

    private final @Nullable Mistake mistake;
    private final Map<String, Long> amounts = new LinkedHashMap<>();
    private final Map<String, String> marks = new HashMap<>();

    /** @param mistake null for none */
    public Warehouse(int free, @Nullable Mistake mistake) {
        this.mistake = mistake;
        amounts.put("free", (long) free);
        amounts.put("held", 0L);
        amounts.put("sold", 0L);
    }

    /** How a call ends. */
    public enum End {
        ANSWERED, UNHEARD, CRASHED
    }

    public synchronized Map<String, Long> amounts() {
        return new LinkedHashMap<>(amounts);
    }

    private boolean has(Mistake one) {
        return mistake == one;
    }

    /**
     * Carries out a call.
     *
     * @param isTooMuch whether it asks for more than there is
     * @return the HTTP status
     */
    public int call(String gid, String branchId, String op, boolean isTooMuch, End end) {
        String key = has(Mistake.MARK_HAS_NO_BRANCH)
                ? gid
                : has(Mistake.MARK_HAS_NO_GID) ? branchId : gid + "/" + branchId;
        if (has(Mistake.TWO_AT_ONCE_BOTH_ACT)) {
            String found = mark(key);
            LockSupport.parkNanos(GAP_NANOS);
            return run(key, found, op, isTooMuch, end);
        }
        synchronized (this) {
            return run(key, mark(key), op, isTooMuch, end);
        }
    }

    private synchronized String mark(String key) {
        return marks.getOrDefault(key, "none");
    }

    private synchronized int run(String key, String found, String op, boolean isTooMuch, End end) {
        Map<String, Long> before = new LinkedHashMap<>(amounts);
        Map<String, String> marksBefore = new HashMap<>(marks);
        int status = switch (op) {
            case "try" -> hold(key, found, "held", isTooMuch);
            case "action" -> hold(key, found, "sold", isTooMuch);
            case "confirm" -> confirm(key, found);
            case "cancel" -> release(key, found, "held");
            case "compensate" -> release(key, found, "sold");
            default -> throw new IllegalArgumentException(op);
        };
        if (end == End.CRASHED) {
            if (!has(Mistake.CRASH_KEEPS_THE_AMOUNTS_ONLY)) {
                amounts.putAll(before);
            }
            marks.clear();
            marks.putAll(marksBefore);
        }
        if (end == End.UNHEARD && has(Mistake.MARK_IS_KEPT_AFTER_THE_ANSWER)) {
            marks.clear();
            marks.putAll(marksBefore);
        }
        return status;
    }

    private void move(String from, String to) {
        amounts.merge(from, -1L, Long::sum);
        amounts.merge(to, 1L, Long::sum);
    }

    private int hold(String key, String found, String held, boolean isTooMuch) {
        boolean isSoldOut = isTooMuch || amounts.getOrDefault("free", 0L) <= 0;
        switch (found) {
            case "tried" -> {
                if (isSoldOut && has(Mistake.REPEATED_TRY_IS_REJECTED_WHEN_SOLD_OUT)) {
                    return REJECTED;
                }
                if (!has(Mistake.TRY_HOLDS_EACH_TIME)) {
                    return DONE;
                }
            }
            case "confirmed" -> {
                if (!has(Mistake.TRY_AFTER_CONFIRM_HOLDS)) {
                    return DONE;
                }
            }
            case "cancelled", "never_tried" -> {
                if (has(Mistake.LATE_TRY_SUCCEEDS_WITHOUT_HOLD)) {
                    return DONE;
                }
                boolean isForgotten = has(Mistake.LATE_TRY_HOLDS) && found.equals("never_tried")
                        || has(Mistake.LATE_TRY_HOLDS_AFTER_A_RELEASE) && found.equals("cancelled");
                if (!isForgotten) {
                    return REJECTED;
                }
            }
            default -> {
            }
        }
        if (isSoldOut) {
            if (has(Mistake.REJECTED_TRY_LEAVES_A_HOLD)) {
                amounts.merge(held, 1L, Long::sum);
            }
            if (has(Mistake.CANCEL_AFTER_REJECTED_TRY_RELEASES) || has(Mistake.CANCEL_AFTER_REJECTED_TRY_FAILS)) {
                marks.put(key, "rejected");
            }
            return REJECTED;
        }
        move("free", held);
        marks.put(key, "tried");
        return DONE;
    }

    private int confirm(String key, String found) {
        if (found.equals("confirmed") && has(Mistake.REPEATED_CONFIRM_FAILS)) {
            return FAILED;
        }
        int done = has(Mistake.CONFIRM_ANSWERS_204) ? 204 : DONE;
        if (!found.equals("tried") && !(found.equals("confirmed") && has(Mistake.CONFIRM_SELLS_EACH_TIME))) {
            return found.equals("confirmed") ? done : FAILED;
        }
        marks.put(key, "confirmed");
        if (has(Mistake.CONFIRM_KEEPS_THE_HOLD)) {
            return done;
        }
        if (has(Mistake.CONFIRM_RELEASES)) {
            move("held", "free");
        } else if (has(Mistake.CONFIRM_LOSES_A_PIECE)) {
            amounts.merge("held", -1L, Long::sum);
        } else if (has(Mistake.CONFIRM_CLEARS_ALL_HOLDS)) {
            amounts.merge("sold", amounts.getOrDefault("held", 0L), Long::sum);
            amounts.put("held", 0L);
        } else {
            move("held", "sold");
        }
        return done;
    }

    private int release(String key, String found, String held) {
        switch (found) {
            case "none" -> {
                if (has(Mistake.CANCEL_WITHOUT_TRY_FAILS)) {
                    return FAILED;
                }
                marks.put(key, "never_tried");
                if (has(Mistake.CANCEL_WITHOUT_TRY_RELEASES)) {
                    move(held, "free");
                }
                return DONE;
            }
            case "rejected" -> {
                if (has(Mistake.CANCEL_AFTER_REJECTED_TRY_FAILS)) {
                    return FAILED;
                }
                move(held, "free");
                marks.put(key, "never_tried");
                return DONE;
            }
            case "cancelled", "never_tried" -> {
                if (has(Mistake.REPEATED_CANCEL_FAILS)) {
                    return FAILED;
                }
                if (found.equals("never_tried") || !has(Mistake.CANCEL_RELEASES_EACH_TIME)) {
                    return DONE;
                }
            }
            default -> {
            }
        }
        marks.put(key, "cancelled");
        if (has(Mistake.CANCEL_DOES_NOTHING)) {
            return DONE;
        }
        move(held, "free");
        if (has(Mistake.CANCEL_RELEASES_TOO_MUCH)) {
            amounts.merge("free", 1L, Long::sum);
        }
        return DONE;
    }
}
