package io.holdfast.move.report;

import io.holdfast.migration.json.JsonCodec;
import io.holdfast.move.data.Evidence;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All that journal, sums and rules know about a move, each figure with the SQL that gives it. */
public final class Report {

    private static final String SERVICE = "{service}";

    /** One figure. The SQL can be run as it stands. */
    private record Figure(String name, String sql) {}

    record Result(String name, List<Map<String, Object>> rows, String sql) {}

    record Document(String service, long databaseTimeMillis, List<Result> figures) {}

    private static final List<Figure> FIGURES = List.of(
            new Figure("requests in the journal", "select upstream, coalesce(told, '-') as told, count(*) as requests"
                    + " from holdfast_journal where service = '{service}' group by upstream, told order by 1, 2"),
            new Figure("requests before those", "select upstream, told, sum(requests) as requests from holdfast_sums"
                    + " where service = '{service}' group by upstream, told order by 1, 2"),
            new Figure("reasons of a no in the journal", "select reason, count(*) as requests from holdfast_journal"
                    + " where service = '{service}' and told = 'no' group by reason order by 1"),
            new Figure("requests in the journal that the new engine did not take",
                    "select count(*) as requests from holdfast_journal"
                            + " where service = '{service}' and left_upstream is not null"),
            new Figure("requests in the journal that came without the library",
                    "select count(*) as requests from holdfast_journal"
                            + " where service = '{service}' and instance = 'adopted'"),
            new Figure("requests before those that came without the library", "select coalesce(sum(requests), 0) as"
                    + " requests from holdfast_sums where service = '{service}' and rules = 0"),
            new Figure("flows of the old engine that came without the library", "select flow, last_at_millis from"
                    + " holdfast_flows where service = '{service}' order by flow"),
            new Figure("requests in the journal that were sent again",
                    "select count(*) as requests from holdfast_journal"
                            + " where service = '{service}' and attempts > 1"),
            new Figure("requests that a person has settled", "select gid, problem, settled from holdfast_journal"
                    + " where service = '{service}' and settled is not null order by began_at_millis"),
            new Figure("mismatches that are open", "select count(*) as requests from holdfast_journal"
                    + " where service = '{service}' and problem is not null and settled is null"),
            new Figure("changes of the rules", "select revision, changed_at_millis, changed_by, reason, document"
                    + " from holdfast_rules where service = '{service}' order by revision"));

    private Report() {
    }

    /** The report as JSON. It reads every row. */
    public static String write(Evidence journal, String service) {
        Evidence evidence = journal.patient();
        List<Result> results = new ArrayList<>();
        for (Figure figure : FIGURES) {
            String sql = figure.sql().replace(SERVICE, service.replace("'", "''"));
            results.add(new Result(figure.name(), evidence.sql().rows(sql, Report::columns), sql));
        }
        return JsonCodec.write(new Document(service, evidence.now(), results));
    }

    private static Map<String, Object> columns(ResultSet row) throws SQLException {
        Map<String, Object> columns = new LinkedHashMap<>();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            columns.put(row.getMetaData().getColumnLabel(i), row.getObject(i));
        }
        return columns;
    }
}
