package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The client runs {@code MERGE}, and in older versions {@code REPLACE}, like a query: without an undo log. This refuses them before they run. */
public final class UnloggedWrites {

    private static final Pattern WRITE = Pattern.compile("(?is)(?:\\s|(?>/\\*.*?\\*/)|--[^\\n]*+)*+(replace|merge)\\b");
    private static final Member GET_PROXY = Member.field("statementProxy");
    private static final Member GET_SQL = Member.method("getTargetSQL");

    private UnloggedWrites() {
    }

    public static Repair repair() {
        return Repair.of("unlogged writes",
                Hook.on("rm.datasource.exec.PlainExecutor", "execute", UnloggedWrites::refuse));
    }

    private static @Nullable Completion refuse(Call call) throws SQLException {
        String sql = (String) GET_SQL.get(GET_PROXY.get(call.target()));
        if (WRITE.matcher(sql).lookingAt() && call.client().xid() != null) {
            throw new SQLFeatureNotSupportedException(
                    "Holdfast agent: Seata's client cannot undo this statement. Use INSERT"
                            + " with ON DUPLICATE KEY UPDATE or ON CONFLICT instead. Statement: " + sql);
        }
        return null;
    }
}
