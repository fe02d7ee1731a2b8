package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.sql.CatalogConnection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Keeps the client's reads of written rows and of metadata from fixing InnoDB's snapshot before the application has taken its locks. */
final class ClientReads {

    private static final ThreadLocal<Boolean> READS_IMAGE = ThreadLocal.withInitial(() -> false);
    private static final ThreadLocal<Boolean> READS_METADATA = ThreadLocal.withInitial(() -> false);

    private ClientReads() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.exec.BaseTransactionalExecutor",
                        ElementMatchers.named("buildTableRecords").and(ElementMatchers.takesArguments(Map.class)),
                        ClientReads::readImage),
                // A plain read would also return a row that the update has left unchanged from an older snapshot.
                Hook.onSeata("rm.datasource.exec.UpdateExecutor", "afterImage", ClientReads::readImage),
                Hook.onSeata("rm.datasource.sql.struct.cache.AbstractTableMetaCache", "getTableMeta", call -> {
                    READS_METADATA.set(true);
                    return READS_METADATA::remove;
                }),
                Hook.onSeata("rm.datasource.sql.struct.cache.MysqlTableMetaCache", "resultSetMetaToSchema",
                        ClientReads::readCatalog),
                Hook.on(Driver.statements(),
                        ElementMatchers.named("executeQuery").and(ElementMatchers.takesArguments(String.class)),
                        ClientReads::omitRow),
                // A pool can return the statement from its cache, which already has the lock.
                Hook.on(Driver.statements(),
                        ElementMatchers.named("executeQuery").and(ElementMatchers.takesArguments(0)), call -> {
                            if (!READS_METADATA.get()) {
                                READS_IMAGE.remove();
                            }
                            return null;
                        }),
                Hook.on(Driver.connections(), ElementMatchers.named("prepareStatement"), ClientReads::addLock));
    }

    private static Completion readImage(Call call) {
        READS_IMAGE.set(true);
        return READS_IMAGE::remove;
    }

    private static Completion readCatalog(Call call) throws SQLException {
        CatalogConnection catalog = CatalogConnection.of(((DatabaseMetaData) call.argument(1)).getConnection());
        try {
            call.arguments()[1] = catalog.connection.getMetaData();
        } catch (SQLException | RuntimeException e) {
            catalog.close();
            throw e;
        }
        return catalog::close;
    }

    static boolean readsMetadata() {
        return READS_METADATA.get();
    }

    private static @Nullable Completion addLock(Call call) {
        if (READS_IMAGE.get() && !READS_METADATA.get() && !CatalogConnection.isInUse()
                && Driver.of(call.type()) != Driver.POSTGRESQL) {
            READS_IMAGE.remove();
            call.arguments()[0] = withLocks((String) call.argument(0));
        }
        return null;
    }

    /** Recent clients join one query for each 1,000 keys, and a lock applies only to its own. */
    private static String withLocks(String query) {
        String[] parts = query.split(" UNION (?=SELECT )", -1);
        return parts.length == 1
                ? query + " FOR UPDATE"
                : "(" + String.join(" FOR UPDATE) UNION (", parts) + " FOR UPDATE)";
    }

    private static @Nullable Completion omitRow(Call call) {
        if (READS_METADATA.get()) {
            call.arguments()[0] = ((String) call.argument(0)).replaceFirst("^(SELECT \\* FROM .* LIMIT) 1$", "$1 0");
        }
        return null;
    }
}
