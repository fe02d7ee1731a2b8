package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.GuardMark;
import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.Verdict;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.rules.Rules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Scripts and dashboards depend on these field names, metric names and labels. */
class StatusFormatsTest {

    private static final Situation NOW = new Situation(MoveFile.parse("test", TestJournal.settings("s", "jdbc:x", "")),
            new RulesRow(9_007_199_254_740_993L, "", null, "ann", "advance", 1, true), Rules.NONE, Step.parse("0.5%"),
            true, 7, -1, Side.empty("dtm"), new Side("holdfast", 9, 3, 2, 1, new TreeMap<>(Map.of(40, 9L))), 4,
            List.of(new Instance("a", 5, 6)),
            List.of(new Verdict("sql", Verdict.Level.GOOD, "x"), new Verdict("sql", Verdict.Level.BAD_AT_ONCE, "y")), 0,
            GuardMark.NONE, List.of(), Map.of("dtm", "down"));

    @Test
    void jsonKeepsItsFields() {
        assertThat(JsonCodec.write(StatusDocument.of(NOW, List.of()))).isEqualTo(
                """
                        {"service":"s","step":"0.5%","revision":9007199254740993,"changedBy":"ann","reason":"advance",\
                        "sinceMillis":7,"switchMillis":-1,\
                        "old":{"name":"dtm","requests":0,"failed":0,"undecided":0,"notTaken":0,"p50Millis":0,"p95Millis":0},\
                        "new":{"name":"holdfast","requests":9,"failed":3,"undecided":2,"notTaken":1,"p50Millis":7,"p95Millis":7},\
                        "mismatches":4,"guard":false,"goodMillis":0,\
                        "gates":[{"gate":"sql","level":"good","text":"x"},{"gate":"sql","level":"bad_at_once","text":"y"}],\
                        "obstacles":["y"],"instances":[{"name":"a","revision":5,"requests":6}],"problems":[],\
                        "steps":["0%","1%","5%","20%","50%","100%","drain"],"nextStep":"1%","holdMillis":600000,"windowMillis":60000}""");
    }

    @Test
    void metricsKeepTheirNamesAndLabels() {
        assertThat(MigrationMetrics.scrape(NOW).lines().filter(line -> !line.startsWith("#")))
                .containsExactlyInAnyOrderElementsOf("""
                        holdfast_move_weight_percent 0.5
                        holdfast_move_mismatches 4.0
                        holdfast_move_engine_up{upstream="dtm"} 0.0
                        holdfast_move_engine_up{upstream="holdfast"} 1.0
                        holdfast_move_switch_millis -1.0
                        holdfast_move_requests{upstream="dtm"} 0.0
                        holdfast_move_failed{upstream="dtm"} 0.0
                        holdfast_move_p95_millis{upstream="dtm"} 0.0
                        holdfast_move_requests{upstream="holdfast"} 9.0
                        holdfast_move_failed{upstream="holdfast"} 3.0
                        holdfast_move_p95_millis{upstream="holdfast"} 7.0
                        holdfast_move_gate{gate="sql"} 3.0
                        """.lines().toList());
    }
}
