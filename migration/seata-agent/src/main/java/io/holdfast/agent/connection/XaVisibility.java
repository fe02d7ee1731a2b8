package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;

/** Refuses a read past the XA proxy that would miss the writes of its own global transaction. Thread-safe. */
final class XaVisibility {

    private static final Recent<Boolean> WRITTEN = new Recent<>();

    private XaVisibility() {
    }

    static void check(Tokens sql, Effect effect) throws SQLException {
        if (Scope.XA_TEMPLATE.isEntered()) {
            if (effect == Effect.WRITE) {
                Tables.of(sql).forEach(table -> WRITTEN.add(keyOf(table), true));
            }
        } else if (effect == Effect.NONE && !sql.is(0, "show")) {
            for (String table : Tables.of(sql)) {
                if (WRITTEN.get(keyOf(table)) != null && !Waiver.UNMANAGED_TABLES.lists(table)) {
                    throw new SQLException(Veto.refuse("a read of " + table
                            + " past Seata's XA proxy could miss the writes of its own transaction."
                            + " Read through the connection that has written"));
                }
            }
        }
    }

    private static String keyOf(String table) {
        return Seata.xid() + " " + table;
    }
}
