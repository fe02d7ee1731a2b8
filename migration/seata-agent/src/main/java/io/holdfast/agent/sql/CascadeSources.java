package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The tables of other MariaDB or MySQL databases whose writes cascade into a table. Their own catalog does not show that, and a search of all
 * databases would open every table of the server. Thread-safe.
 */
public final class CascadeSources {

    private static final String PARENTS = "select lower(table_name), unique_constraint_schema, lower(referenced_table_name)"
            + " from information_schema.referential_constraints where constraint_schema = ?"
            + " and (delete_rule not in ('RESTRICT', 'NO ACTION') or update_rule not in ('RESTRICT', 'NO ACTION'))";
    private static final RecentVerdicts<Map<String, List<Reference>>> KNOWN = new RecentVerdicts<>();

    private CascadeSources() {
    }

    /** Each has the effect {@link Effect#LOCK}, because only its writes conflict with the table. */
    public static Set<Reference> of(Reference table, Connection connection) throws SQLException {
        Set<Reference> sources = new LinkedHashSet<>();
        List<Reference> reached = new ArrayList<>(Collections.singleton(table));
        for (int i = 0; i < reached.size(); i++) {
            Reference child = reached.get(i);
            for (Reference parent : parentsOf(child, connection)) {
                if (!parent.database.equals(child.database)) {
                    sources.add(parent);
                }
                if (!reached.contains(parent)) {
                    reached.add(parent);
                }
            }
        }
        return sources;
    }

    private static List<Reference> parentsOf(Reference child, Connection connection) throws SQLException {
        Database database = child.database;
        return KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), database.name), () -> {
            Map<String, List<Reference>> parents = new HashMap<>();
            for (List<String> row : Queries.rows(connection, PARENTS, Collections.singletonList(database.name))) {
                parents.computeIfAbsent(row.get(0), name -> new ArrayList<>())
                        .add(Reference.toTable(database.sibling(row.get(1)), row.get(2), Effect.LOCK));
            }
            return parents;
        }).getOrDefault(child.name, Collections.emptyList());
    }
}
