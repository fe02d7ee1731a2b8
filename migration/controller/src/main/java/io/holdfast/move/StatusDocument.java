package io.holdfast.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.Verdict;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The JSON form of the status, printed by {@code status --json} and served at {@code /status.json}. */
record StatusDocument(String service, String step, long revision, String changedBy, String reason, long sinceMillis,
        long switchMillis, Traffic old, @JsonProperty("new") Traffic fresh, long mismatches, boolean guard,
        long goodMillis, List<Gate> gates, List<String> obstacles, List<RouterInstance> instances,
        List<Problem> problems, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Traffic> upstreams,
        List<String> steps, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String nextStep, long holdMillis,
        long windowMillis) {

    record Traffic(String name, long requests, long failed, long undecided, long notTaken, long p50Millis,
            long p95Millis) {
        static Traffic of(Side side) {
            return new Traffic(side.name(), side.requests(), side.failed(), side.undecided(), side.left(),
                    side.percentile(0.5), side.percentile(0.95));
        }
    }

    record Gate(String gate, String level, String text) {
        static Gate of(Verdict verdict) {
            return new Gate(verdict.gate(), verdict.level().name().toLowerCase(Locale.ROOT), verdict.text());
        }
    }

    record RouterInstance(String name, long revision, long requests) {}

    record Problem(String gid, String problem) {}

    static StatusDocument of(Situation now, List<OpenRow> problems) {
        Step step = now.step();
        Step next = now.settings().after(step);
        return new StatusDocument(now.settings().service(), step == null ? "back" : step.toString(),
                now.row().revision(), StatusText.by(now), now.row().reason(), now.sinceMillis(), now.switchMillis(),
                Traffic.of(now.old()), Traffic.of(now.fresh()), now.mismatches(), now.guard().isAlive(),
                now.goodMillis(), now.verdicts().stream().map(Gate::of).toList(),
                next == null ? List.of() : now.obstacles(next),
                now.instances().stream().map(one -> new RouterInstance(one.name(), one.rules(), one.requests()))
                        .toList(),
                problems.stream().map(row -> new Problem(row.gid(), String.valueOf(row.problem()))).toList(),
                now.others().stream().map(Traffic::of).toList(),
                now.settings().steps().stream().map(Step::toString).toList(), next == null ? null : next.toString(),
                step == null ? 0 : now.settings().holdAt(step).toMillis(), now.settings().gates().window().toMillis());
    }
}
