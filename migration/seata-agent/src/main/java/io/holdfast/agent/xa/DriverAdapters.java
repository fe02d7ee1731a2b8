package io.holdfast.agent.xa;

import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.lang.reflect.Constructor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the XA view of a connection for the drivers that the client does not know: MariaDB's since 3, and Connector/J since 9. */
public final class DriverAdapters {

    private static final String MARIADB = "org.mariadb.jdbc.Connection";
    private static final String CONNECTOR_J = "com.mysql.cj.jdbc.ConnectionImpl";
    private static final Member OWNER = Member.field("poolConnection");
    private static final Member SET_OWNER = Member.method("setPoolConnection", 1);

    private DriverAdapters() {
    }

    public static Repair repair() {
        return Repair.of("XA drivers", Hook.on("rm.datasource.util.XAUtils",
                named("createXAConnection").and(isPublic()), DriverAdapters::adapt));
    }

    private static @Nullable Completion adapt(Call call) throws ReflectiveOperationException {
        Object connection = call.argument(0);
        String type = connection.getClass().getName();
        if (type.equals(MARIADB)) {
            call.returnInstead(ofMariaDb(connection));
        } else if (type.equals(CONNECTOR_J)) {
            call.returnInstead(create("com.mysql.cj.jdbc.MysqlXAConnection", connection, false));
        }
        return null;
    }

    /** The view registers as the owner of its connection, whose {@code close()} would then leave the session open. */
    private static Object ofMariaDb(Object connection) throws ReflectiveOperationException {
        Object owner = OWNER.call(connection);
        Object view = create("org.mariadb.jdbc.MariaDbPoolConnection", connection);
        SET_OWNER.call(connection, owner);
        return view;
    }

    /** @param arguments they begin with the connection */
    private static Object create(String className, Object... arguments) throws ReflectiveOperationException {
        Constructor<?> constructor = Stream
                .of(Class.forName(className, true, arguments[0].getClass().getClassLoader()).getConstructors())
                .filter(each -> each.getParameterCount() == arguments.length).findFirst()
                .orElseThrow(() -> new NoSuchMethodException(className));
        return constructor.newInstance(arguments);
    }
}
