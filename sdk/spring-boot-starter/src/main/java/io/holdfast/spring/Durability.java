package io.holdfast.spring;

import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;

/** Compares what an embedded coordinator and the databases of an application remember after a restart. */
final class Durability {

    private Durability() {
    }

    /** What is wrong, and what to write; null if both remember, or neither. */
    static @Nullable String problem(HoldfastSettings settings, ListableBeanFactory beans) {
        if (!settings.get("holdfast.server").equals("embedded")) {
            return null;
        }
        String folder = settings.get("holdfast.data");
        for (Map.Entry<String, DataSource> database : beans.getBeansOfType(DataSource.class).entrySet()) {
            boolean isInMemory = EmbeddedDatabaseConnection.isEmbedded(database.getValue());
            if (folder.isEmpty() && !isInMemory) {
                return "The embedded coordinator lives in memory, and the database " + database.getKey() + " does not:"
                        + " what transactions hold when the application ends stays held. Write holdfast.data=FOLDER, with"
                        + " the module holdfast-embedded-store";
            }
            if (!folder.isEmpty() && isInMemory) {
                return "The embedded coordinator keeps its transactions in " + folder + ", and the database "
                        + database.getKey() + " lives in memory: after a restart it has nothing of what they hold."
                        + " Remove holdfast.data, or use a database that lasts";
            }
        }
        return null;
    }
}
