package io.holdfast.agent.xa;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** The client passes {@code setMaxRows} to {@code setMaxFieldSize}, so a query returns all its rows, with truncated strings. */
public final class RowLimits {

    private static final Member DELEGATE = Member.field("targetStatement");

    private RowLimits() {
    }

    public static Repair repair() {
        return Repair.of("XA row limits",
                Hook.on("rm.datasource.xa.StatementProxyXA", "setMaxRows", RowLimits::setMaxRows));
    }

    private static @Nullable Completion setMaxRows(Call call) throws SQLException {
        ((Statement) DELEGATE.get(call.target())).setMaxRows((Integer) call.argument(0));
        call.returnInstead(null);
        return null;
    }
}
