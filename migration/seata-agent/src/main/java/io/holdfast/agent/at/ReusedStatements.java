package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/**
 * The client collects every value and text that a statement has ever been given, and takes them all for one batch. After a reuse, or in a
 * batch that sets a parameter only once, it therefore logs other rows than the driver writes. This shows it the running execution instead.
 */
public final class ReusedStatements {

    private static final String PREPARED = "rm.datasource.AbstractPreparedStatementProxy";
    private static final String PLAIN = "rm.datasource.StatementProxy";
    private static final Member GET_TARGET = Member.method("getTargetStatement");
    private static final Member SET_SQL = Member.fieldSetter("targetSQL");

    private ReusedStatements() {
    }

    public static Repair repair() {
        return Repair.of("reused statements",
                Hook.on(PREPARED, ElementMatchers.nameStartsWith("set").and(ElementMatchers.isPublic()),
                        ReusedStatements::set),
                Hook.on(PREPARED, "setParamByIndex", ReusedStatements::skip),
                Hook.on(PREPARED, "initParameterHolder", call -> {
                    Parameters.of(call.target()).clearCurrent();
                    return skip(call);
                }),
                Hook.on("rm.datasource.PreparedStatementProxy", "getParameters", call -> {
                    call.returnInstead(Parameters.of(call.target()).values(call.client()));
                    return null;
                }),
                Hook.on(PREPARED, "addBatch", call -> onSuccess(call, Parameters.of(call.target())::addBatch)),
                Hook.on(PLAIN, "addBatch",
                        call -> onSuccess(call, () -> TextBatch.add(call.target(), (String) call.argument(0)))),
                Hook.on(PLAIN, "executeBatch", ReusedStatements::executeBatch),
                Hook.on("rm.datasource.AbstractStatementProxy", "clearBatch", ReusedStatements::clearBatch));
    }

    private static Completion set(Call call) throws IOException {
        Binding binding = Binding.of(call);
        return onSuccess(call, () -> Parameters.of(call.target()).set((Integer) call.argument(0), binding));
    }

    private static @Nullable Completion executeBatch(Call call) throws SQLException {
        Input input = Input.of(call.target());
        if (!input.beginBatch()) {
            call.returnInstead(targetOf(call).executeBatch());
            return null;
        }
        if (input instanceof TextBatch) {
            SET_SQL.call(call.target(), ((TextBatch) input).joined());
        }
        return () -> {
            input.clearBatch();
            if (call.failure() != null) {
                discardBatch(targetOf(call), call.failure());
            }
        };
    }

    /** If the client has failed before the driver ran, the driver would add the elements to the next batch. */
    private static void discardBatch(Statement target, Throwable failure) {
        try {
            target.clearBatch();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    /** The client would also forget the text of a prepared statement. */
    private static @Nullable Completion clearBatch(Call call) throws SQLException {
        targetOf(call).clearBatch();
        Input.of(call.target()).clearBatch();
        return call.target() instanceof PreparedStatement ? skip(call) : null;
    }

    private static Statement targetOf(Call call) {
        return (Statement) GET_TARGET.get(call.target());
    }

    private static @Nullable Completion skip(Call call) {
        call.returnInstead(null);
        return null;
    }

    private static Completion onSuccess(Call call, Runnable action) {
        return () -> {
            if (call.failure() == null) {
                action.run();
            }
        };
    }
}
