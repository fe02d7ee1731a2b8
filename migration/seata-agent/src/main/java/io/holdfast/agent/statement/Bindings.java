package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the parameter map of the client's prepared statement. The client appends each value that is ever set, so after a reuse, or in a
 * batch that sets a parameter only once, it looks for other rows than the driver writes. Confined like its statement.
 */
final class Bindings extends HashMap<Integer, ArrayList<Object>> {

    private static final String PROXY = "rm.datasource.AbstractPreparedStatementProxy";
    private static final String FIELD = "parameters";

    private final Map<Integer, Object> current = new HashMap<>();
    private final List<Map<Integer, Object>> batch = new ArrayList<>();
    /** The parameters with a target type that can change their value. The client binds them again without it. */
    private final Set<Object> converted = new HashSet<>();
    /** That under which the batch was begun. */
    private @Nullable String batchXid;
    private boolean isBatchRunning;

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata(PROXY, "initParameterHolder", call -> {
                    Bindings bindings = of(call.target());
                    if (bindings == null) {
                        Members.setField(call.target(), FIELD, new Bindings());
                    } else {
                        bindings.current.clear();
                    }
                    call.returnInstead(null);
                    return null;
                }),
                Hook.onSeata(PROXY, "setParamByIndex", call -> {
                    Objects.requireNonNull(of(call.target())).converted.remove(call.argument(0));
                    Object value = call.arguments()[1];
                    Objects.requireNonNull(of(call.target())).current.put((Integer) call.argument(0),
                            value == null ? Members.get(nullType(), "get") : value);
                    call.returnInstead(null);
                    return null;
                }),
                Hook.onSeata(PROXY, "setObject",
                        call -> () -> Objects.requireNonNull(of(call.target())).noteTargetType(call)),
                Hook.onSeata(PROXY, "addBatch", call -> Objects.requireNonNull(of(call.target())).addBatch(call)),
                Hook.onSeata("rm.datasource.AbstractStatementProxy", "clearBatch", call -> {
                    Bindings bindings = of(call.target());
                    Object sql = Members.call(call.target(), "getTargetSQL");
                    return bindings == null ? null : () -> {
                        bindings.batch.clear();
                        // The client forgets the text of a prepared statement too.
                        Members.setField(call.target(), "targetSQL", sql);
                    };
                }));
    }

    /** Returns null if the statement is not a prepared one. */
    static @Nullable Bindings of(Object statementProxy) {
        return statementProxy instanceof PreparedStatement ? (Bindings) Members.field(statementProxy, FIELD) : null;
    }

    static @Nullable Object value(Map<Integer, Object> parameters, int index) {
        Object value = parameters.get(index);
        return nullType().isInstance(value) ? null : value;
    }

    private static Class<?> nullType() {
        return Seata.type("sqlparser.struct.Null");
    }

    private void noteTargetType(Call setter) {
        int count = setter.arguments().length;
        Object value = setter.arguments()[1];
        if (value != null && (count > 3 || count == 3 && !TargetTypes.keeps((Integer) setter.argument(2), value))) {
            converted.add(setter.argument(0));
        }
    }

    boolean hasConversions() {
        return !converted.isEmpty();
    }

    boolean hasBatch() {
        return !batch.isEmpty();
    }

    private Completion addBatch(Call call) throws SQLException {
        requireXidOfBatch();
        batchXid = Seata.xid();
        return () -> {
            if (call.failure() == null) {
                batch.add(new HashMap<>(current));
            }
        };
    }

    /** A framework can defer a batch, as Hibernate's stateless session does. */
    private void requireXidOfBatch() throws SQLException {
        if (hasBatch() && !Objects.equals(batchXid, Seata.xid())) {
            String reason = "a JDBC batch is pending while its thread changes its xid. Execute it first";
            Optional.ofNullable(batchXid).ifPresent(xid -> Veto.cast(xid, reason));
            throw new SQLException(Veto.refuse(reason));
        }
    }

    Completion beginBatch() throws SQLException {
        requireXidOfBatch();
        isBatchRunning = true;
        return () -> {
            isBatchRunning = false;
            batch.clear();
        };
    }

    /** Shows the client the parameter sets that the driver is about to execute, and returns them. */
    List<Map<Integer, Object>> publish() {
        List<Map<Integer, Object>> sets = isBatchRunning ? batch : Collections.singletonList(current);
        clear();
        sets.forEach(
                set -> set.forEach((index, value) -> computeIfAbsent(index, unused -> new ArrayList<>()).add(value)));
        return sets;
    }
}
