package io.holdfast.spring.internal.settings;

import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;

/** Compares what an embedded coordinator and the databases of an application remember after a restart. */
public final class Durability {

    private Durability() {
    }

    /** What is wrong, and what to write; null if both remember, or neither. */
    public static @Nullable String problem(HoldfastSettings settings, ListableBeanFactory beans) {
        if (!settings.get("holdfast.server").equals("embedded")) {
            return null;
        }
        String folder = settings.get("holdfast.data");
        for (Map.Entry<String, DataSource> database : beans.getBeansOfType(DataSource.class).entrySet()) {
            boolean isInMemory = EmbeddedDatabaseConnection.isEmbedded(database.getValue());
            if (folder.isEmpty() && !isInMemory) {
                return "The embedded coordinator is in-memory, but the database " + database.getKey()
                        + " is persistent: reservations that are open at shutdown are never released. Set"
                        + " holdfast.data=DIRECTORY and add the holdfast-embedded-store dependency";
            }
            if (!folder.isEmpty() && isInMemory) {
                return "The embedded coordinator stores its transactions in " + folder + ", but the database "
                        + database.getKey() + " is in-memory: their reservations are lost on restart. Remove"
                        + " holdfast.data, or use a persistent database";
            }
        }
        return null;
    }
}
