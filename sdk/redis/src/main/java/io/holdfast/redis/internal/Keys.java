package io.holdfast.redis.internal;

import io.holdfast.api.Ids;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names of what this fence keeps in Redis, and how long.
 *
 * @param keep of what is finished
 */
public record Keys(Duration keep) {
    /** The random id of the rows. */
    static final String ID = "holdfast:id";
    /** Matches all keys of this fence. */
    static final String ALL = "holdfast:*";
    private static final Pattern BRANCH = Pattern.compile("holdfast:branch:(.+):([^:]+)");
    private static final Pattern MARK = Pattern.compile("holdfast:\\{(.+)}:([0-9a-f]{32})");
    /** Actions are never told that their Saga has succeeded. This is longer than Sagas take, with the help of an operator. */
    private static final Duration LEAST_KEEP_OF_ACTIONS = Duration.ofDays(30);
    /**
     * The states in their order: a branch never goes back to an earlier one. One that is known to have been tried gets there from
     * {@code never_tried} too, which a Cancel has noted that met a Redis without its data.
     */
    private static final Map<String, Integer> ORDER = Map.of("", 0, "never_tried", 1, "never_acted", 1, "trying", 2,
            "tried", 3, "acted", 3, "cancelling", 4, "confirmed", 5, "cancelled", 5, "compensated", 5);

    /** Whether {@link #account} accepts the name. */
    public static boolean isAccount(String name) {
        return Ids.problem(name).isEmpty() && name.charAt(0) != '}';
    }

    /** @throws IllegalArgumentException if it cannot be the name of an account */
    public static String account(String name) {
        String problem = Ids.problem(name);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException("the name of the account " + problem);
        }
        if (name.charAt(0) == '}') {
            throw new IllegalArgumentException("the account " + name + " begins with a closing brace; allowed:"
                    + " any other character. In a cluster, the account and its branch records would hash to"
                    + " different slots");
        }
        // The braces let a cluster keep the account and the marks of its branches in one slot.
        return "holdfast:{" + name + "}";
    }

    /** Exists since a log was restored. Only that log writes it, so the restore of another service does not hide a flush. */
    static String restored(String log) {
        return "holdfast:restored:" + log;
    }

    /** What has become of the hold of a branch. */
    static String mark(String account, String branch) {
        return account(account) + ":" + branch;
    }

    /** The history of an account that is in a log, and its latest changes. */
    static String journal(String account) {
        return account(account) + ":journal";
    }

    /** The state of a branch. Two pairs of ids never share one. */
    static String branch(String gid, String branchId) {
        return "holdfast:branch:" + gid + ":" + branchId.replace("%", "%25").replace(":", "%3A");
    }

    /** The reverse of {@link #branch} and {@link #mark}: a log line without its value, or null for any other key. */
    static @Nullable Change parse(String key) {
        Matcher branch = BRANCH.matcher(key);
        if (branch.matches()) {
            return new Change(Change.Kind.BRANCH, branch.group(1),
                    branch.group(2).replace("%3A", ":").replace("%25", "%"), "");
        }
        Matcher mark = MARK.matcher(key);
        return mark.matches() ? new Change(Change.Kind.MARK, mark.group(1), mark.group(2), "") : null;
    }

    /** Milliseconds to keep a branch in a state; 0 for ever. */
    long keepMillis(String state) {
        if (state.equals("acted")) {
            return keepOfActionsMillis();
        }
        return isOpen(state) ? 0 : keep.toMillis();
    }

    public long keepOfActionsMillis() {
        return Math.max(keep.toMillis(), LEAST_KEEP_OF_ACTIONS.toMillis());
    }

    /** Whether another call is going to change the state. */
    static boolean isOpen(String state) {
        return state.equals("trying") || state.equals("tried") || state.equals("cancelling");
    }

    static boolean isBefore(String state, String other) {
        return ORDER.getOrDefault(state, 0) < ORDER.getOrDefault(other, 0);
    }

    /** Leads from every earlier state to the given one. */
    static Map<String, String> upTo(String state) {
        Map<String, String> next = new HashMap<>();
        int rank = ORDER.getOrDefault(state, 0);
        ORDER.forEach((earlier, its) -> {
            if (its < rank) {
                next.put(earlier, state);
            }
        });
        return next;
    }
}
