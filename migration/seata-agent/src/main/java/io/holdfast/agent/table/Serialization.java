package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Passes an image through the configured serializer, to obtain what a rollback would read. */
final class Serialization {

    private Serialization() {
    }

    /** Returns a {@code SQLUndoLog} with the decoded copy as its before image, or refuses an image that changes. */
    static Object roundTrip(Table table, Image image) throws SQLException, ReflectiveOperationException {
        Object item = Seata.type("rm.datasource.undo.SQLUndoLog").getConstructor().newInstance();
        Members.call(item, "setSqlType", Members.field(Seata.type("sqlparser.SQLType"), "UPDATE"));
        Members.call(item, "setBeforeImage", image.records);
        Object log = Seata.type("rm.datasource.undo.BranchUndoLog").getConstructor().newInstance();
        Members.call(log, "setSqlUndoLogs", new ArrayList<>(Collections.singleton(item)));

        Object parser = Members.get(Seata.type("rm.datasource.undo.UndoLogParserFactory"), "getInstance");
        Object name = Members.get(parser, "getName");
        // The comparison depends on the serializer.
        Members.call(Seata.type(ClientClasses.UNDO_LOGS), "setCurrentSerializer", name);
        RuntimeException failure = null;
        try {
            Object decodedLog = Members.get(parser, "decode", Members.get(parser, "encode", log));
            Object decoded = ((List<?>) Members.get(decodedLog, "getSqlUndoLogs")).get(0);
            Members.call(Image.before(decoded).records, "setTableMeta", image.tableMeta());
            if (Image.before(decoded).matches(image)) {
                return decoded;
            }
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            Members.call(Seata.type(ClientClasses.UNDO_LOGS), "removeCurrentSerializer");
        }
        Refusal refusal = new Refusal("a rollback cannot restore a row of " + table
                + ", which does not survive the serializer " + name
                + "; use a time zone without daylight saving time, a newer client or another client.undo.logSerialization");
        refusal.initCause(failure);
        throw refusal;
    }
}
