package io.holdfast.redis.internal;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The amounts of an account, and the changes that led to them. For one thread at a time. */
final class AccountState {

    private final long version;
    private final Map<String, Long> holds;
    private long free;
    private History history;

    /** @param holds the amount of each open branch, by its key */
    AccountState(long version, long free, Map<String, Long> holds, History history) {
        this.version = version;
        this.free = free;
        this.holds = new LinkedHashMap<>(holds);
        this.history = history;
    }

    static AccountState parse(String text) {
        String[] fields = text.split(" ", -1);
        Map<String, Long> holds = new LinkedHashMap<>();
        for (int i = 3; i < fields.length; i += 2) {
            holds.put(fields[i], Long.parseLong(fields[i + 1]));
        }
        return new AccountState(Long.parseLong(fields[0]), Long.parseLong(fields[1]), holds, History.parse(fields[2]));
    }

    String format() {
        StringBuilder text = new StringBuilder(version + " " + free + " " + history.format());
        holds.forEach((branch, amount) -> text.append(' ').append(branch).append(' ').append(amount));
        return text.toString();
    }

    long version() {
        return version;
    }

    long free() {
        return free;
    }

    Map<String, Long> holds() {
        return Collections.unmodifiableMap(holds);
    }

    History history() {
        return history;
    }

    long total() {
        return free + sum(holds);
    }

    private static long sum(Map<String, Long> holds) {
        return holds.values().stream().mapToLong(Long::longValue).sum();
    }

    AccountState with(History other) {
        return new AccountState(version, free, holds, other);
    }

    /** As {@code RedisFence.load}. */
    AccountState loaded(long newFree, long newVersion) {
        return newVersion > version ? new AccountState(newVersion, newFree, holds, history.withoutDeltas()) : this;
    }

    /** Applies the next change of the current writer. */
    void apply(JournalEntry entry) {
        long amount = entry.amount();
        long delta = switch (entry.kind()) {
            case HOLD -> {
                free -= amount;
                holds.put(entry.branch(), amount);
                yield 0;
            }
            case CONFIRM -> {
                holds.remove(entry.branch());
                yield -amount;
            }
            case RELEASE -> {
                free += amount;
                yield holds.remove(entry.branch()) == null ? amount : 0;
            }
        };
        history = history.advanced(1, delta);
    }

    boolean includes(AccountState other) {
        return version >= other.version && history.includes(other.history);
    }

    /**
     * The state with the changes of both, each counted once.
     *
     * @param isFinished whether a branch has confirmed or released its hold. Only asked if both states have changes of their own
     */
    AccountState merge(AccountState other, Predicate<String> isFinished) {
        if (includes(other)) {
            return this;
        }
        if (other.includes(this)) {
            return other;
        }
        if (other.version > version || other.version == version && other.history.floor() > history.floor()) {
            return other.merge(this, isFinished);
        }
        History both = history.union(version == other.version ? other.history : other.history.withoutDeltas());
        Map<String, Long> open = new LinkedHashMap<>();
        if (history.includesChangesOf(other.history)) {
            open.putAll(holds);
        } else if (other.history.includesChangesOf(history)) {
            open.putAll(other.holds);
        } else {
            open.putAll(holds);
            open.putAll(other.holds);
            open.keySet().removeIf(
                    branch -> !(holds.containsKey(branch) && other.holds.containsKey(branch))
                            && isFinished.test(branch));
        }
        return new AccountState(version, total() + both.delta() - history.delta() - sum(open), open, both);
    }
}
