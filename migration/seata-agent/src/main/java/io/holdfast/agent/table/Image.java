package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The rows that a client has read before or after a write. */
final class Image {

    private static final String COMPARISON = "rm.datasource.DataCompareUtils";

    /** Seata's {@code TableRecords}. */
    final Object records;

    Image(Object records) {
        this.records = records;
    }

    static Image before(Object undoItem) {
        return new Image(Members.get(undoItem, "getBeforeImage"));
    }

    static Image after(Object undoItem) {
        return new Image(Members.get(undoItem, "getAfterImage"));
    }

    Object tableMeta() {
        return Members.get(records, "getTableMeta");
    }

    List<List<Cell>> rows() {
        List<List<Cell>> rows = new ArrayList<>();
        for (Object row : (List<?>) Members.get(records, "getRows")) {
            rows.add(((List<?>) Members.get(row, "getFields")).stream().map(Cell::new).collect(Collectors.toList()));
        }
        return rows;
    }

    /** Compares the columns of this image, as the client does in a rollback. */
    boolean matches(Image other) {
        return (Boolean) Members.get(Members.get(Seata.type(COMPARISON), "isRecordsEquals", records, other.records),
                "getResult");
    }

    /** The client joins the parts of a key with underscores, and compares only one of the rows with the same result. */
    boolean hasAmbiguousKeys() {
        List<?> rows = (List<?>) Members.get(records, "getRows");
        return rows.size() > 1 && rows.size() > ((Map<?, ?>) Members.get(Seata.type(COMPARISON), "rowListToMap", rows,
                Members.get(tableMeta(), "getPrimaryKeyOnlyName"))).size();
    }
}
