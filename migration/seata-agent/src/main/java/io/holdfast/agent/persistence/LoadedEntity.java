package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Proxy;
import java.sql.PreparedStatement;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An entity in a session, through the interfaces that Hibernate 5, 6 and 7 share. Confined to the thread of the session. */
final class LoadedEntity {

    private static final List<String> UNLOCKED = Arrays.asList("NONE", "READ", "OPTIMISTIC",
            "OPTIMISTIC_FORCE_INCREMENT");
    /** Hibernate's entries, which a refresh replaces. */
    private static final Set<Object> UPDATED_WHILE_STALE = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    /** The entries whose row a statement has written past their entity. */
    private static final Set<Object> BYPASSED = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Object session;
    private final Object instance;
    private final Object entry;
    private final Object persister;

    private LoadedEntity(Object session, Object instance, Object entry) {
        this.session = session;
        this.instance = instance;
        this.entry = entry;
        persister = Members.get(entry, "getPersister");
    }

    static LoadedEntity of(Object session, Object instance) {
        return new LoadedEntity(session, instance,
                Members.get(Members.get(session, "getPersistenceContext"), "getEntry", instance));
    }

    static List<LoadedEntity> allOf(Object session) {
        Object context = Members.get(session, "getPersistenceContext");
        return Stream.of((Map.Entry<?, ?>[]) Members.get(context, "reentrantSafeEntityEntries"))
                // During a refresh, Hibernate 5 keeps the entry without its key.
                .filter(each -> Members.call(each.getValue(), "getId") != null
                        && (Boolean) Members.get(context, "containsEntity",
                                Members.get(each.getValue(), "getEntityKey")))
                .map(each -> new LoadedEntity(session, each.getKey(), each.getValue())).collect(Collectors.toList());
    }

    static boolean locksRow(Object lockMode) {
        return !UNLOCKED.contains(((Enum<?>) lockMode).name());
    }

    String name() {
        return (String) Members.get(persister, "getEntityName");
    }

    Stream<Object> tables() {
        return Stream.of((Object[]) Members.get(persister, "getPropertySpaces"));
    }

    /** The value that Hibernate binds for each column of the id. */
    Map<String, Object> key() {
        String[] columns = (String[]) Members.get(persister, "getIdentifierColumnNames");
        Map<String, Object> key = new HashMap<>();
        Object recorder = Proxy.newProxyInstance(LoadedEntity.class.getClassLoader(),
                new Class<?>[]{PreparedStatement.class},
                (proxy, setter, arguments) -> key.put(columns[(Integer) arguments[0] - 1], arguments[1]));
        Members.call(Members.get(persister, "getIdentifierType"), "nullSafeSet", recorder, Members.get(entry, "getId"),
                1, session);
        return key;
    }

    Optional<Integer> versionProperty() {
        return (Boolean) Members.get(persister, "isVersioned")
                ? Optional.of(
                        (Integer) Members.get(Members.get(persister, "getEntityMetamodel"), "getVersionPropertyIndex"))
                : Optional.empty();
    }

    boolean isStored() {
        return (Boolean) Members.get(entry, "isExistsInDatabase");
    }

    void markUpdatedWhileStale() {
        UPDATED_WHILE_STALE.add(entry);
    }

    boolean wasUpdatedWhileStale() {
        return UPDATED_WHILE_STALE.contains(entry);
    }

    void markBypassed() {
        BYPASSED.add(entry);
    }

    /** False while it has no values, and from a write or lock of its session until another statement writes the row. */
    boolean canBeStale() {
        String status = ((Enum<?>) Members.get(entry, "getStatus")).name();
        return (status.equals("READ_ONLY") || status.equals("MANAGED") && Members.call(entry, "getLoadedState") != null)
                && (!locksRow(Members.get(entry, "getLockMode")) || BYPASSED.contains(entry));
    }

    /** Locks the row, and returns the indexes of the properties that may have been loaded with other values. */
    List<Integer> staleProperties() {
        // Outside a transaction, a query would release the connection under the running statement.
        if (!canBeStale() || !(Boolean) Members.get(session, "isTransactionInProgress")) {
            return Collections.emptyList();
        }
        List<LoadedValue> values = values();
        List<Integer> stale = Stream
                .concat(values.stream().filter(value -> !value.isComparable()).map(value -> value.property),
                        staleAmong(values.stream().filter(LoadedValue::isComparable).collect(Collectors.toList()))
                                .stream())
                .collect(Collectors.toList());
        if (stale.isEmpty()) {
            BYPASSED.remove(entry);
        }
        return stale;
    }

    private List<Integer> staleAmong(List<LoadedValue> values) {
        List<?> stored = CurrentRows.read(session, name(), instance, values);
        if (stored.isEmpty() && values.stream().anyMatch(LoadedValue::isNested)) {
            // For some references, Hibernate adds an inner join, which drops a row without one.
            return staleAmong(values.stream().filter(value -> !value.isNested()).collect(Collectors.toList()));
        }
        if (stored.isEmpty()) {
            // A restriction or filter may hide the row, which an update would still match.
            return values.stream().map(value -> value.property)
                    .filter(property -> !versionProperty().equals(Optional.of(property))).collect(Collectors.toList());
        }
        return IntStream.range(0, stored.size()).filter(i -> !values.get(i).matches(stored.get(i)))
                .mapToObj(i -> values.get(i).property).collect(Collectors.toList());
    }

    /** Omits formulas and Hibernate's synthetic properties. */
    private List<LoadedValue> values() {
        String[] names = (String[]) Members.get(persister, "getPropertyNames");
        Object[] types = (Object[]) Members.get(persister, "getPropertyTypes");
        boolean[] updatable = (boolean[]) Members.get(persister, "getPropertyUpdateability");
        boolean[] insertable = (boolean[]) Members.get(persister, "getPropertyInsertability");
        Object[] loaded = loadedState();
        return IntStream.range(0, names.length)
                .filter(i -> updatable[i] || (insertable[i] || hasColumns(i)) && !names[i].endsWith("Backref")
                        && !names[i].equals("_identifierMapper"))
                .boxed().flatMap(i -> LoadedValue.allOf(session, i, names[i], types[i], loaded[i]))
                .collect(Collectors.toList());
    }

    private boolean hasColumns(int property) {
        Object[] columns = (Object[]) Members.get(persister, "getPropertyColumnNames", property);
        return columns.length > 0 && Stream.of(columns).allMatch(Objects::nonNull);
    }

    /** Hibernate keeps no copy for a read-only entity. */
    private Object[] loadedState() {
        Object state = Members.call(entry, "getLoadedState");
        return (Object[]) (state == null ? Members.get(persister, "getPropertyValues", instance) : state);
    }
}
