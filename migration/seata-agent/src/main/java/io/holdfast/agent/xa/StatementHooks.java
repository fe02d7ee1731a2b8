package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.io.InputStream;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Runs statements in their {@link Session}, and corrects the methods that the client delegates wrongly. */
final class StatementHooks {

    private static final String STATEMENT = "rm.datasource.xa.StatementProxyXA";

    private StatementHooks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.xa.ExecuteTemplateXA", "execute",
                        call -> ConnectionHooks.inSession(call.argument(0), call, StatementHooks::execute)),
                Hook.onSeata(ConnectionHooks.BASE, "prepareStatement", call -> checkSql(call.target(), call)),
                Hook.onSeata(STATEMENT, ElementMatchers.takesArgument(0, String.class)
                        .and(ElementMatchers.nameStartsWith("execute").or(ElementMatchers.named("addBatch"))),
                        call -> checkSql(connection(call), call)),
                Hook.onSeata(STATEMENT, "getConnection", call -> () -> call.returnInstead(connection(call))),
                Hook.onSeata(STATEMENT, "setMaxRows", StatementHooks::setMaxRows),
                Hook.onSeata("rm.datasource.xa.PreparedStatementProxyXA",
                        ElementMatchers.takesArgument(2, int.class).and(ElementMatchers.named("setAsciiStream")),
                        StatementHooks::setAsciiStream));
    }

    private static void execute(Session session, Call call) throws SQLException {
        if (session.isAutoCommit()) {
            session.lease.rules.prepareAutoCommit((Statement) call.argument(2));
        }
        session.execute(() -> {
            Runnable leave = Objects.requireNonNull(session.branch()).writes.enter();
            try {
                call.returnInstead(Members.call(call.argument(1), "execute", call.argument(2), call.arguments()[3]));
            } finally {
                leave.run();
            }
        });
    }

    private static @Nullable Completion checkSql(Object proxy, Call call) throws SQLException {
        return ConnectionHooks.inSession(proxy, call, (session, same) -> session.checkSql((String) call.argument(0)));
    }

    /** The client limits the size of values instead. */
    private static @Nullable Completion setMaxRows(Call call) throws SQLException {
        delegate(call).setMaxRows((Integer) call.argument(0));
        call.returnInstead(null);
        return null;
    }

    /** The client omits the length. */
    private static @Nullable Completion setAsciiStream(Call call) throws SQLException {
        ((PreparedStatement) delegate(call)).setAsciiStream((Integer) call.argument(0),
                (InputStream) call.arguments()[1], (Integer) call.argument(2));
        call.returnInstead(null);
        return null;
    }

    private static Statement delegate(Call call) {
        return (Statement) Objects.requireNonNull(Members.field(call.target(), "targetStatement"));
    }

    private static Object connection(Call call) {
        return Objects.requireNonNull(Members.field(call.target(), "connectionProxyXA"));
    }
}
