package io.holdfast.agent.statement;

import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Guards the client's copy of the generated keys, a {@code CachedRowSet} whose getters convert values differently from a driver's. */
final class CopiedKeys {

    private static final Pattern INTEGER = Pattern.compile("-?\\d+");

    private CopiedKeys() {
    }

    static ResultSet guard(ResultSet copy) {
        return (ResultSet) Proxy.newProxyInstance(CopiedKeys.class.getClassLoader(), new Class<?>[]{ResultSet.class},
                (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(copy, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                    if (result != null && arguments != null && method.getName().startsWith("get")
                            && (arguments.length > 1 || !isUnchanged(valueOf(copy, arguments[0]), result))) {
                        throw new SQLException(
                                Veto.refuse("the client can change a generated value in " + method.getName()
                                        + ". Read it as the type of its column without a Calendar, or query the row"));
                    }
                    return result;
                });
    }

    private static @Nullable Object valueOf(ResultSet copy, Object column) throws SQLException {
        return column instanceof Integer ? copy.getObject((Integer) column) : copy.getObject((String) column);
    }

    private static boolean isUnchanged(@Nullable Object value, Object result) {
        return value == null || value.equals(result)
                || value.toString().equals(result.toString())
                        && (value instanceof UUID || INTEGER.matcher(value.toString()).matches());
    }
}
