package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.sql.SQLException;
import java.util.regex.Pattern;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** pgjdbc writes a large object by function calls without SQL, which neither the client nor {@link DriverStatements} sees. */
final class LargeObjects {

    private static final Pattern WRITE = Pattern.compile("lowrite|lo_(creat|unlink|truncate).*");

    private LargeObjects() {
    }

    static Hook hook() {
        return Hook.on(ElementMatchers.named("org.postgresql.fastpath.Fastpath"),
                ElementMatchers.named("fastpath").and(ElementMatchers.takesArgument(0, String.class)),
                LargeObjects::check);
    }

    private static @Nullable Completion check(Call call) throws SQLException {
        String function = (String) call.argument(0);
        if (WRITE.matcher(function).matches() && !Waiver.UNMANAGED_FUNCTIONS.lists(function)) {
            ForwardedXid.requireBound(SQLException::new);
            LostXid.refuse("a write of a large object", SQLException::new);
            if (Seata.mode() == Seata.Mode.AT || Seata.mode() == Seata.Mode.XA) {
                throw new SQLException(
                        Veto.refuse("a rollback may not undo the write of a large object. Use bytea or text, or list "
                                + function + " in " + Waiver.UNMANAGED_FUNCTIONS.property()));
            }
        }
        return null;
    }
}
