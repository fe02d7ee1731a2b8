package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

/** Where a session finds tables whose names have no schema, including the undo log. Immutable. */
public final class Location {

    private final String url;
    private final String schemas;
    /** A search path can name a schema that a migration creates only after the data source. */
    private final String setting;

    public Location(Connection connection, boolean isPostgres) throws SQLException {
        url = connection.getMetaData().getURL().split("\\?", 2)[0];
        List<String> row = Queries.rows(connection, isPostgres
                ? "select array_to_string(current_schemas(false), ','), current_user || ' ' || current_setting('search_path')"
                : "select database(), database()", Collections.emptyList()).get(0);
        schemas = row.get(0);
        setting = row.get(1);
    }

    public boolean matches(Location other) {
        return url.equals(other.url) && (schemas.equals(other.schemas) || setting.equals(other.setting));
    }

    /** Omits the URL, which can contain a password. */
    @Override
    public String toString() {
        return schemas;
    }
}
