package io.holdfast.agent.at;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Repair;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The client repeats a condition without the calendars of its parameters, as which Hibernate binds an {@code Instant}. Unless the JVM has
 * the same time zone, it then misses the rows. This binds such parameters as the application has done.
 */
public final class CalendarParameters {

    private CalendarParameters() {
    }

    public static Repair repair() {
        return Repair.of("calendar parameters", Image.onQuery(CalendarParameters::query));
    }

    private static @Nullable Completion query(Call call) throws SQLException {
        Statement statement = Write.statementOf(call.target());
        IdentityHashMap<Object, Binding> bindings = bindingsWithCalendar(statement);
        if (bindings == null) {
            return null;
        }
        try (PreparedStatement query = statement.getConnection().prepareStatement((String) call.argument(1))) {
            int index = 1;
            for (Object values : (List<?>) call.argument(2)) {
                for (Object value : (List<?>) values) {
                    Binding binding = bindings.get(value);
                    if (binding == null) {
                        query.setObject(index++, value);
                    } else {
                        binding.applyTo(query, index++);
                    }
                }
            }
            try (ResultSet rows = query.executeQuery()) {
                call.returnInstead(Image.read(call.client(), call.argument(0), rows));
            }
        }
        return null;
    }

    /** By value, because the client passes on nothing else. Returns null if there are none. */
    private static @Nullable IdentityHashMap<Object, Binding> bindingsWithCalendar(Statement statement) {
        if (!(statement instanceof PreparedStatement)) {
            return null;
        }
        IdentityHashMap<Object, Binding> bindings = null;
        for (Map<Integer, Binding> set : Parameters.of(statement).sets()) {
            for (Binding binding : set.values()) {
                if (binding.hasCalendar() && binding.value() != null) {
                    bindings = bindings == null ? new IdentityHashMap<>() : bindings;
                    bindings.put(binding.value(), binding);
                }
            }
        }
        return bindings;
    }
}
