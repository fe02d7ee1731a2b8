package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.value.Portability;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@code BusinessActionContext}, and the values of it that the server has. Confined to its thread. */
final class ActionContext {

    private static final String ENVELOPE = "actionContext";
    private static final Pattern CLIENT_KEYS = Pattern.compile("useTCCFence|actionName|sys::.*");

    private final Object context;
    private Map<?, ?> sent = Collections.emptyMap();
    /** The JSON of the sent values that can change in place. */
    private final Map<Object, String> snapshots = new HashMap<>();
    private final Set<String> parameterKeys = new HashSet<>();

    ActionContext(Object context) {
        this.context = context;
        noteSent();
    }

    static Optional<ActionContext> registeredAmong(@Nullable Object[] arguments) {
        for (Object argument : arguments) {
            if (argument != null && argument.getClass().getName().endsWith(".seata.rm.tcc.api.BusinessActionContext")
                    && Stream.of("xid", "branchId", "actionName")
                            .allMatch(key -> Members.field(argument, key) != null)) {
                return Optional.of(new ActionContext(argument));
            }
        }
        return Optional.empty();
    }

    String name() {
        return (String) Members.get(context, "getActionName");
    }

    String xid() {
        return (String) Members.get(context, "getXid");
    }

    long branchId() {
        return (Long) Members.get(context, "getBranchId");
    }

    Map<?, ?> values() {
        Object values = Members.call(context, "getActionContext");
        return values == null ? Collections.emptyMap() : (Map<?, ?>) values;
    }

    /** Checks a registration or a report. Both have the JSON as their fifth argument. */
    Completion beforeSend(Call request, List<ContextEntry> parameters) {
        parameters.forEach(parameter -> parameterKeys.add(parameter.key));
        requireReadable((String) request.argument(4), parameters);
        return () -> {
            if (request.failure() == null) {
                noteSent();
            }
        };
    }

    /** The client reports some additions only after the local commit, and others never. */
    void reportChanges() {
        if (sent.equals(values()) && !modifiedKeys().findAny().isPresent()) {
            return;
        }
        String json = RoundTrip.write(Collections.singletonMap(ENVELOPE, values()));
        requireReadable(json, Collections.emptyList());
        Seata.Mode type = Seata.mode() == Seata.Mode.SAGA_ANNOTATION ? Seata.Mode.SAGA_ANNOTATION : Seata.Mode.TCC;
        Members.call(Members.get(Seata.type("rm.DefaultResourceManager"), "get"), "branchReport",
                Members.field(Seata.type("core.model.BranchType"), type.name()), xid(), branchId(),
                Members.field(Seata.type("core.model.BranchStatus"), "Registered"), json);
        if (Members.has(context, "setUpdated")) {
            Members.call(context, "setUpdated", false);
        }
    }

    private void noteSent() {
        sent = new HashMap<>(values());
        snapshots.clear();
        sent.forEach((key, value) -> {
            if (value != null && !(value instanceof String || value instanceof Boolean || value instanceof Long)) {
                snapshots.put(key, RoundTrip.write(value));
            }
        });
    }

    /** The keys that still have the object that was sent, but with another content. */
    @SuppressWarnings("ReferenceEquality")
    private Stream<Object> modifiedKeys() {
        return snapshots.keySet().stream().filter(key -> {
            Object value = values().get(key);
            return value != null && value == sent.get(key) && !RoundTrip.write(value).equals(snapshots.get(key));
        });
    }

    /** A report replaces the whole context, from which phase 2 also learns whether to use its fence. */
    private void requireRegisteredEntries() {
        sent.forEach((key, value) -> {
            if (CLIENT_KEYS.matcher(String.valueOf(key)).matches()
                    ? !Objects.equals(value, values().get(key))
                    : parameterKeys.contains(key) && !values().containsKey(key)) {
                throw new RefusedActionException(name(),
                        "has removed or replaced '" + key + "' in its context. Only add to the existing map");
            }
        });
    }

    private void requireReadable(String json, List<ContextEntry> parameters) {
        requireRegisteredEntries();
        modifiedKeys().filter(parameterKeys::contains).findAny().ifPresent(key -> {
            throw new RefusedActionException(name(),
                    "has modified its parameter '" + key + "', which phase 2 needs. Compute it before the call");
        });
        // The protocol replaces unpaired surrogates.
        String received = new String(json.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        Map<?, ?> read = (Map<?, ?>) Objects.requireNonNull(RoundTrip.read(received, Map.class).get(ENVELOPE));
        for (ContextEntry parameter : parameters) {
            if (parameter.isOfSubclass()) {
                throw new RefusedActionException(name(),
                        "loses the subclass of its parameter '" + parameter.key + "'. Pass the declared class");
            }
            if (parameter.key.isEmpty() || !parameter.value.equals(values().get(parameter.key))) {
                throw new RefusedActionException(name(), "loses its parameter '" + parameter.key
                        + "'. Give it one explicit name that neither the client nor another parameter uses");
            }
        }
        values().forEach((key, value) -> {
            if (!RoundTrip.preserves(value, read.get(key))) {
                throw new RefusedActionException(name(),
                        "would read another value of '" + key + "' in phase 2. "
                                + (value instanceof String
                                        ? "Check it for an unpaired surrogate, as after a cut within an emoji"
                                        : "Pass it as a string")
                                + (Portability.dependsOnTimeZone(value)
                                        ? ". If all instances have one time zone, a Date only needs "
                                                + Waiver.LEGACY_DATES.property()
                                        : ""));
            }
        });
        parameters.stream().filter(ContextEntry::changesAsDeclared).findAny().ifPresent(parameter -> {
            throw new RefusedActionException(name(),
                    "loses the class of its parameter '" + parameter.key + "'. Declare that class");
        });
    }
}
