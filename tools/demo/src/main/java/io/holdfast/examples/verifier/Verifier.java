package io.holdfast.examples.verifier;

import io.holdfast.components.Sql;
import io.holdfast.examples.journal.Journal;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.tenant.Tenant;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks a run after all its transactions have ended. */
public final class Verifier {

    private static final String ORDERS = """
            SELECT count(*), count(*) FILTER (WHERE last_status = 'CONFIRMED'), count(*) FILTER (WHERE first_status = 'UNKNOWN'),
              count(*) FILTER (WHERE first_status = 'UNKNOWN' AND last_status <> 'UNKNOWN') FROM journal""";
    private static final String REJECTED = "SELECT reason, count(*) FROM journal WHERE last_status = 'REJECTED' GROUP BY reason";
    /** Effects by operation, without those of the warm-up, which places no orders. */
    private static final String EFFECTS = """
            SELECT op, count(DISTINCT (gid, branch_id)) FROM %s WHERE gid NOT LIKE '%%warm-up-%%' GROUP BY op""";

    private Verifier() {
    }

    /**
     * Checks each tenant separately, so that the errors of two cannot cancel out, and adds up the results.
     *
     * @param tenants 0 in a run without tenants
     * @throws IOException if the journal is missing or damaged
     */
    public static Findings verify(Evidence evidence, int tenants) throws IOException, SQLException {
        Map<Tenant, List<Journal.Entry>> journals = Journal.read(evidence.journal()).entries().stream()
                .collect(Collectors.groupingBy(entry -> Tenant.of(entry.asked().requestId())));
        Set<Tenant> all = new LinkedHashSet<>(tenants == 0 ? List.of(Tenant.NONE) : Tenant.first(tenants));
        all.addAll(journals.keySet());
        List<Findings> findings = new ArrayList<>();
        for (Tenant tenant : all) {
            try (Connection tables = DriverManager.getConnection(evidence.stockUrl())) {
                EvidenceTables.load(tables, evidence, tenant, journals.getOrDefault(tenant, List.of()));
                findings.add(new Findings(orders(tables), failedChecks(tables), effects(tables)));
            }
        }
        return findings.stream().reduce(Findings::plus).orElseThrow();
    }

    private static Findings.Orders orders(Connection tables) throws SQLException {
        Map<String, Long> rejected = counts(tables, REJECTED);
        return Sql.query(tables, ORDERS,
                row -> new Findings.Orders(row.getLong(1), row.getLong(2), rejected, row.getLong(3), row.getLong(4)))
                .getFirst();
    }

    private static Map<Check, Long> failedChecks(Connection tables) throws SQLException {
        Map<Check, Long> counts = new EnumMap<>(Check.class);
        for (Check check : Check.values()) {
            counts.put(check, Sql.number(tables, check.sql()));
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    private static Map<String, Map<String, Long>> effects(Connection tables) throws SQLException {
        Map<String, Map<String, Long>> effects = new LinkedHashMap<>();
        for (MallService service : MallService.values()) {
            String table = switch (service) {
                case ORDER -> "order_effect";
                case STOCK -> "stock_effect";
                case PAY -> "ledger";
                case COUPON -> "coupon_effect";
            };
            effects.put(service.wireName(), counts(tables, EFFECTS.formatted(table)));
        }
        return effects;
    }

    private static Map<String, Long> counts(Connection tables, String query) throws SQLException {
        Map<String, Long> counts = new TreeMap<>();
        Sql.query(tables, query, row -> Map.entry(row.getString(1), row.getLong(2)))
                .forEach(entry -> counts.put(entry.getKey(), entry.getValue()));
        return counts;
    }
}
