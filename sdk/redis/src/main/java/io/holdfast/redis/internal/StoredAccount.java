package io.holdfast.redis.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An account as Redis has it.
 *
 * @param owner   the only client that may change it; empty for clients without a log
 * @param journal the entries that the log of the owner may lack
 */
record StoredAccount(String owner, AccountState state, Tracking tracking, List<JournalEntry> journal) {

    private static final Set<String> OWN_FIELDS = Set.of("free", "held", "version", "log");

    /** Whether the history of the state is known. */
    enum Tracking {
        /** The history lists every change. */
        COMPLETE,
        /** A client without a log, or of an earlier version, has owned the account since. */
        INTERRUPTED,
        /** Only such clients have owned it. */
        NONE
    }

    /** Returns null if there is no such account. */
    static @Nullable StoredAccount read(RedisLink redis, String account) throws Exception {
        return parse(redis.run(Script.TAKE, keys(account), List.of(), RedisLink.PATIENCE));
    }

    /** Sets the owner, and returns the account as it was before; null if there is none. */
    static @Nullable StoredAccount take(RedisLink redis, String account, String owner) throws Exception {
        return parse(redis.run(Script.TAKE, keys(account), List.of(owner), RedisLink.PATIENCE));
    }

    /**
     * Stores a state, with its current writer as the owner.
     *
     * @param owner the expected owner; empty if the account is expected to be missing
     * @return false if the expectation was wrong
     */
    static boolean replace(RedisLink redis, String account, String owner, AccountState state) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(owner, Objects.requireNonNull(state.history().current()).id(),
                state.history().format(), Long.toString(state.total()), "free", Long.toString(state.free()), "held",
                Long.toString(state.total() - state.free()), "version", Long.toString(state.version())));
        state.holds().forEach((branch, amount) -> arguments.addAll(List.of(branch, amount.toString())));
        return redis.run(Script.RESTORE, keys(account), arguments, RedisLink.PATIENCE).get(0).equals(1L);
    }

    private static List<String> keys(String account) {
        return List.of(Keys.account(account), Keys.journal(account));
    }

    private static @Nullable StoredAccount parse(List<Object> response) {
        Map<String, String> fields = hash(response.get(0));
        Map<String, String> journal = hash(response.get(1));
        if (fields.isEmpty()) {
            return null;
        }
        Map<String, Long> holds = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (!OWN_FIELDS.contains(name)) {
                holds.put(name, Long.parseLong(value));
            }
        });
        String owner = fields.getOrDefault("log", "");
        AccountState state = new AccountState(number(fields, "version"), number(fields, "free"), holds,
                History.parse(journal.getOrDefault("history", History.EMPTY.format())));
        if (!owner.equals(journal.get("owner"))) {
            return new StoredAccount(owner, state, journal.isEmpty() ? Tracking.NONE : Tracking.INTERRUPTED, List.of());
        }
        History history = state.history().advanced(number(journal, "count"), state.total() - number(journal, "total"));
        return new StoredAccount(owner, state.with(history), Tracking.COMPLETE,
                journal.entrySet().stream().filter(field -> field.getKey().startsWith("change:"))
                        .map(field -> JournalEntry.parse(field.getValue())).toList());
    }

    private static long number(Map<String, String> fields, String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    private static Map<String, String> hash(Object response) {
        List<?> values = (List<?>) response;
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i += 2) {
            fields.put((String) values.get(i), (String) values.get(i + 1));
        }
        return fields;
    }
}
