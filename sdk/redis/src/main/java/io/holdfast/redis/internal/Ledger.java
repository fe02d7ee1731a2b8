package io.holdfast.redis.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the log says as a whole: the accounts and the open branches. Applying a change twice has no effect. For one thread at a time. */
final class Ledger {

    private record Branch(String gid, String id) {}

    private final Map<String, AccountState> accounts = new HashMap<>();
    private final Map<String, LegacyAccount> legacy = new HashMap<>();
    private final Set<String> superseded = new HashSet<>();
    private final Map<Branch, Change> branches = new LinkedHashMap<>();
    private final Map<String, String> ids = new HashMap<>();

    void apply(Change change) {
        String subject = change.subject();
        switch (change.kind()) {
            case STATE -> {
                accounts.put(subject, AccountState.parse(change.value()));
                legacy.remove(subject);
                superseded.remove(subject);
            }
            case MOVE -> {
                JournalEntry entry = JournalEntry.parse(change.value());
                if (isNext(subject, change.key(), entry)) {
                    Objects.requireNonNull(accounts.get(subject)).apply(entry);
                }
            }
            case SUPERSEDED -> superseded.add(subject);
            case MARK -> {
                // Marks are read from the files when Redis is restored.
            }
            case BRANCH -> {
                Branch branch = new Branch(subject, change.key());
                String state = RedisBranches.stateOf(change);
                if (!Keys.isOpen(state)) {
                    branches.remove(branch);
                } else if (!Keys.isBefore(state, openState(subject, change.key()))) {
                    branches.put(branch, change);
                }
            }
            case ID -> ids.put(subject, change.value());
            case LOAD -> legacy.computeIfAbsent(subject, name -> new LegacyAccount()).apply(change);
            case FORGET -> legacy.remove(subject);
            case HOLD, HELD, REFUSED, CONFIRM, RELEASE, GIVE_BACK -> {
                LegacyAccount account = legacy.get(subject);
                if (account != null) {
                    account.apply(change);
                }
            }
        }
    }

    /** Whether an entry directly follows what this ledger has of the account. */
    boolean isNext(String account, String writer, JournalEntry entry) {
        History.Writer current = writer(account);
        return current != null && current.count() + 1 == entry.number() && current.id().equals(writer);
    }

    Set<String> accounts() {
        Set<String> all = new HashSet<>(accounts.keySet());
        all.addAll(legacy.keySet());
        return all;
    }

    boolean has(String account) {
        return accounts.containsKey(account) || legacy.containsKey(account);
    }

    /** A copy of an account; null if it is not known here. */
    @Nullable
    AccountState state(String account) {
        AccountState state = accounts.get(account);
        if (state != null) {
            return state.with(state.history());
        }
        LegacyAccount old = legacy.get(account);
        return old == null ? null : old.state();
    }

    /** The last writer of an account; null if there is none, as in a log of an earlier version. */
    History.@Nullable Writer writer(String account) {
        AccountState state = accounts.get(account);
        return state == null ? null : state.history().current();
    }

    /** As {@link LegacyAccount#last}. */
    @Nullable
    Change lastLegacyChange(String account) {
        LegacyAccount old = legacy.get(account);
        return old == null ? null : old.last();
    }

    boolean isSuperseded(String account) {
        return superseded.contains(account);
    }

    /** A random id; null if there is none yet. */
    @Nullable
    String id(String name) {
        return ids.get(name);
    }

    /** Changes that lead from an empty ledger to this one. */
    List<Change> contents() {
        List<Change> changes = new ArrayList<>();
        ids.forEach((name, id) -> changes.add(new Change(Change.Kind.ID, name, "", id)));
        for (String name : accounts()) {
            changes.add(new Change(Change.Kind.STATE, name, "", Objects.requireNonNull(state(name)).format()));
        }
        superseded.forEach(name -> changes.add(new Change(Change.Kind.SUPERSEDED, name, "", "")));
        changes.addAll(branches.values());
        return changes;
    }

    /** The state of a branch; empty if it is not open. */
    String openState(String gid, String branchId) {
        Change change = branches.get(new Branch(gid, branchId));
        return change == null ? "" : RedisBranches.stateOf(change);
    }

    List<Change> openBranches() {
        return List.copyOf(branches.values());
    }
}
