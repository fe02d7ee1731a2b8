package io.holdfast.agent.at;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a prepared statement, as its driver has them. This extends the client's own map only to live in its field, which is
 * faster than a weak map.
 */
@SuppressWarnings("serial")
final class Parameters extends HashMap<Integer, ArrayList<Object>> implements Input {

    private static final Member GET_FIELD = Member.field("parameters");
    private static final Member SET_FIELD = Member.fieldSetter("parameters");
    private static final Member GET_NULL = Member.method("get");

    private final List<Map<Integer, Binding>> batch = new ArrayList<>();
    private Map<Integer, Binding> current = new HashMap<>();
    private boolean isBatch;
    /** Cached, because the client asks for it once for each placeholder. */
    private @Nullable Map<Integer, ArrayList<@Nullable Object>> values;

    static Parameters of(Object statement) {
        Object parameters = GET_FIELD.call(statement);
        if (!(parameters instanceof Parameters)) {
            parameters = new Parameters();
            SET_FIELD.call(statement, parameters);
        }
        return (Parameters) parameters;
    }

    void set(int index, Binding binding) {
        current.put(index, binding);
        values = null;
    }

    void clearCurrent() {
        current.clear();
        values = null;
    }

    void addBatch() {
        Map<Integer, Binding> element = new HashMap<>();
        current.forEach((index, binding) -> element.put(index, binding.snapshot()));
        batch.add(element);
    }

    /** The parameter sets of the running execution. */
    List<Map<Integer, Binding>> sets() {
        return isBatch ? batch : Collections.singletonList(current);
    }

    /** The running execution in the client's form: for each index, the value of each parameter set. */
    Map<Integer, ArrayList<@Nullable Object>> values(Client client) {
        if (values == null) {
            Map<Integer, ArrayList<@Nullable Object>> columns = new HashMap<>();
            for (Map<Integer, Binding> set : sets()) {
                set.forEach((index, binding) -> columns.computeIfAbsent(index, unused -> new ArrayList<>()).add(
                        binding.isSetNull() ? GET_NULL.get(client.type("sqlparser.struct.Null")) : binding.value()));
            }
            values = columns;
        }
        return values;
    }

    @Override
    public boolean isBatch() {
        return isBatch;
    }

    @Override
    public boolean beginBatch() {
        select(!batch.isEmpty(), current);
        return isBatch;
    }

    @Override
    public void clearBatch() {
        batch.clear();
        select(false, current);
    }

    @Override
    public void restore(Statement target) throws SQLException {
        PreparedStatement prepared = (PreparedStatement) target;
        if (!isBatch) {
            for (Map.Entry<Integer, Binding> parameter : current.entrySet()) {
                if (parameter.getValue().isStream()) {
                    parameter.getValue().applyTo(prepared, parameter.getKey());
                }
            }
            return;
        }
        prepared.clearBatch();
        for (Map<Integer, Binding> element : batch) {
            bind(prepared, element);
            prepared.addBatch();
        }
        bind(prepared, current);
    }

    @Override
    public int[] executeSeparately(Statement proxy, Statement target) throws SQLException {
        Map<Integer, Binding> original = current;
        int[] counts = new int[batch.size()];
        try {
            for (int i = 0; i < counts.length; i++) {
                select(false, batch.get(i));
                bind((PreparedStatement) target, current);
                counts[i] = ((PreparedStatement) proxy).executeUpdate();
            }
        } finally {
            select(true, original);
            bind((PreparedStatement) target, original);
        }
        return counts;
    }

    private void select(boolean wholeBatch, Map<Integer, Binding> set) {
        isBatch = wholeBatch;
        current = set;
        values = null;
    }

    private static void bind(PreparedStatement target, Map<Integer, Binding> set) throws SQLException {
        target.clearParameters();
        for (Map.Entry<Integer, Binding> parameter : set.entrySet()) {
            parameter.getValue().applyTo(target, parameter.getKey());
        }
    }
}
