package io.holdfast.agent.at;

import io.holdfast.agent.hook.Call;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One call of a parameter setter, which can be repeated. */
final class Binding {

    /** By name and descriptor. */
    private static final Map<String, Method> SETTERS = Arrays.stream(PreparedStatement.class.getDeclaredMethods())
            .collect(Collectors.toMap(
                    method -> method.getName() + MethodType
                            .methodType(method.getReturnType(), method.getParameterTypes()).toMethodDescriptorString(),
                    method -> method));

    private final String name;
    private final String descriptor;
    private final @Nullable Object[] arguments;

    private Binding(String name, String descriptor, @Nullable Object[] arguments) {
        this.name = name;
        this.descriptor = descriptor;
        this.arguments = arguments;
    }

    /** Call this before the driver can read a stream. */
    static Binding of(Call setter) throws IOException {
        Object value = setter.arguments()[1];
        if (value instanceof ByteArrayInputStream) {
            ((ByteArrayInputStream) value).mark(0);
        } else if (value instanceof StringReader) {
            ((StringReader) value).mark(0);
        }
        return new Binding(setter.name(), setter.descriptor(), setter.arguments());
    }

    /** An application may reuse an array, date or calendar for the next element of a batch. */
    Binding snapshot() {
        return new Binding(name, descriptor, Arrays.stream(arguments).map(Binding::copyOf).toArray());
    }

    private static @Nullable Object copyOf(@Nullable Object value) {
        if (value instanceof byte[]) {
            return ((byte[]) value).clone();
        }
        if (value instanceof Date) {
            return ((Date) value).clone();
        }
        return value instanceof Calendar ? ((Calendar) value).clone() : value;
    }

    boolean isSetNull() {
        return name.equals("setNull");
    }

    @Nullable
    Object value() {
        return isSetNull() ? null : arguments[1];
    }

    boolean isStream() {
        return value() instanceof InputStream || value() instanceof Reader;
    }

    boolean hasCalendar() {
        return arguments.length == 3 && arguments[2] instanceof Calendar;
    }

    void applyTo(PreparedStatement statement, int index) throws SQLException {
        @Nullable
        Object[] repeated = arguments.clone();
        repeated[0] = index;
        try {
            rewind();
            Objects.requireNonNull(SETTERS.get(name + descriptor)).invoke(statement, repeated);
        } catch (IOException | ReflectiveOperationException e) {
            throw new SQLException("Holdfast agent: the statement has to be repeated, but its parameter " + index
                    + " cannot be set again. Retry the transaction, or bind an array or a string instead of a stream",
                    e);
        }
    }

    private void rewind() throws IOException {
        Object value = value();
        if (value instanceof ByteArrayInputStream) {
            ((ByteArrayInputStream) value).reset();
        } else if (value instanceof StringReader) {
            ((StringReader) value).reset();
        } else if (isStream()) {
            throw new IOException("the driver has consumed the stream");
        }
    }
}
