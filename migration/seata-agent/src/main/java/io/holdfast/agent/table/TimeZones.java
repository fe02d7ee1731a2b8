package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.ZoneId;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the writer's time zones in the context of an undo log. Clients store local times as instants, so an instance in another zone
 * restores other times, and reads them back as equal.
 */
final class TimeZones {

    private static final String CONTEXT_KEY = "tz";
    private static final Timestamp JANUARY = new Timestamp(1_579_089_600_000L);
    private static final Timestamp JULY = new Timestamp(1_594_814_400_000L);
    private static final ThreadLocal<String> OF_WRITER = new ThreadLocal<>();

    private TimeZones() {
    }

    static @Nullable Completion onFlush(Call call) throws SQLException {
        Object proxy = call.argument(0);
        boolean hasTimes = Seata.undoItemsOf(proxy).stream()
                .flatMap(item -> Stream.of(Image.before(item), Image.after(item)))
                .flatMap(image -> image.rows().stream()).flatMap(List::stream)
                .anyMatch(cell -> cell.value() instanceof Date || cell.value() instanceof Temporal);
        return hasTimes ? Scope.enter(OF_WRITER, digest(Session.of(proxy))) : null;
    }

    static @Nullable Completion onNewContext(Call call) {
        String digest = OF_WRITER.get();
        return digest == null ? null : () -> {
            if (call.failure() == null) {
                call.returnInstead(call.result() + "&" + CONTEXT_KEY + "=" + digest);
            }
        };
    }

    /** The server retries such a rollback. */
    static void requireThoseOfWriter(Session session, Map<?, ?> context) throws SQLException {
        Object recorded = context.get(CONTEXT_KEY);
        if (recorded != null && !recorded.equals(digest(session))) {
            throw new Refusal("this undo log was written with another time zone of the JVM, the driver or the session;"
                    + " run all instances with the zones of its writer");
        }
    }

    /** Short, because the context column usually holds 128 characters. */
    private static String digest(Session session) throws SQLException {
        String zones = ZoneId.systemDefault().normalized().getId();
        if (!session.catalog.isPostgres()) {
            // PostgreSQL's driver uses only the JVM's zone. Others have their own, which the bound times reveal.
            zones += session.row("select @@time_zone, left(?, 16), left(?, 16)", JANUARY, JULY);
        }
        return Integer.toHexString(zones.hashCode());
    }
}
