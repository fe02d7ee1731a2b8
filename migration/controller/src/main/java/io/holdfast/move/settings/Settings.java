package io.holdfast.move.settings;

import io.holdfast.api.Mode;
import io.holdfast.move.json.JsonCodec;
import io.holdfast.router.engine.Engine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code move.yaml} says.
 *
 * @param service as the router names it
 * @param journal JDBC URL
 * @param hold    for how long the gates have to be good, from a step on
 * @param isAuto  whether the guard advances by itself
 * @param keep    how long closed rows stay
 */
public record Settings(String service, String journal, Old old, Fresh fresh, List<Step> steps,
        Map<String, Duration> hold, boolean isAuto, Duration keep, Gates gates) {

    /**
     * The old side.
     *
     * @param name      of the upstream
     * @param mode      of its transactions
     * @param engine    where it is
     * @param isReading whether only dtm's reading requests are answered there
     * @param flows     paths of the first steps that belong to this service
     */
    public record Old(String name, Mode mode, String engine, boolean isReading, List<String> flows) {

        /** Asks it. */
        public Engine open() {
            return isReading ? Engine.reading(engine) : Engine.dtm(engine);
        }
    }

    /**
     * The new side.
     *
     * @param flows paths of the first steps that belong to this service
     */
    public record Fresh(String name, String engine, List<String> flows) {

        /** @param token empty for none */
        public Engine open(String token) {
            return Engine.holdfast(engine, token);
        }
    }

    /**
     * Where the gates are.
     *
     * @param failed      more failures than on the old side, as a share
     * @param slow        share of requests that may be slower than 95 % of the old side's
     * @param changedOver share of requests that the new engine did not take
     * @param differs     share of copies on the stage that end otherwise
     * @param contested   reasons that are compared as rates
     * @param sql         queries that must return no row
     * @param ask         URLs that must answer with 200
     */
    public record Gates(Duration window, int least, int mismatches, double failed, double slow, double changedOver,
            double differs, List<String> contested, List<String> sql, List<String> ask) {}

    public Settings {
        steps = List.copyOf(steps);
        hold = Map.copyOf(hold);
    }

    /** The names of both sides, the old one first. */
    public List<String> upstreams() {
        return List.of(old.name(), fresh.name());
    }

    /** The journal without what may be a password. */
    public String shownJournal() {
        return journal.replaceFirst("\\?.*", "").replaceFirst("//[^/@]*@", "//");
    }

    /** Whether the gates, the steps and their times are the same. */
    public boolean judgesAs(Settings other) {
        return gates.equals(other.gates) && steps.equals(other.steps) && hold.equals(other.hold)
                && isAuto == other.isAuto;
    }

    /** How long the gates have to be good before the next step: what was set last on the way to this one. */
    public Duration holdAt(Step step) {
        return hold.entrySet().stream().map(entry -> Map.entry(Step.parse(entry.getKey()), entry.getValue()))
                .filter(entry -> !entry.getKey().isAfter(step))
                .reduce((one, other) -> one.getKey().isAfter(other.getKey()) ? one : other).map(Map.Entry::getValue)
                .orElse(Duration.ZERO);
    }

    /** The step after this one; null after the last. The first one after none. */
    public @Nullable Step after(@Nullable Step step) {
        return steps.stream().filter(one -> step == null || one.isAfter(step)).findFirst().orElse(null);
    }

    /** The text that {@link MoveFile#parse} reads. It is kept with the rules, so that every guard uses the same. */
    public String toJson() {
        return JsonCodec.write(StoredSettings.of(this));
    }
}
