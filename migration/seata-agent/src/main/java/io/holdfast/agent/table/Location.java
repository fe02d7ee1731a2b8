package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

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

    /** Can be stored without revealing the URL. Consists of hexadecimal digits, hyphens and a space. */
    public String fingerprint() {
        return digest(schemas) + " " + digest(setting);
    }

    public boolean matches(String fingerprint) {
        return fingerprint.startsWith(digest(schemas)) || fingerprint.endsWith(digest(setting));
    }

    private String digest(String part) {
        return UUID.nameUUIDFromBytes((url + " " + part).getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Omits the URL, which can contain a password. */
    @Override
    public String toString() {
        return schemas;
    }
}
