package io.holdfast.migration.settings;

import io.holdfast.migration.json.JsonCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code move.yaml} says.
 *
 * @param service as the router names it
 * @param journal JDBC URL
 * @param all     the upstreams: the old engine, the new engine, then any others
 * @param rules   the address of the etcd that supplies rules, which may contain credentials; null for none
 * @param hold    for how long the gates have to be good, from a step on
 * @param isAuto  whether the guard advances by itself
 * @param keep    the minimum time for which closed rows stay
 */
public record Settings(String service, String journal, List<UpstreamSettings> all, @Nullable String rules, Keys keys,
        List<Step> steps,
        Map<String, Duration> hold, boolean isAuto, Duration keep, Gates gates) {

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
        all = List.copyOf(all);
        steps = List.copyOf(steps);
        hold = Map.copyOf(hold);
    }

    /** Returns the engine that receives all traffic after a rollback. */
    public UpstreamSettings old() {
        return all.getFirst();
    }

    /** Returns the engine to which the steps move traffic. */
    public UpstreamSettings fresh() {
        return all.get(1);
    }

    /** Returns the upstreams besides the old and the new engine. */
    public List<UpstreamSettings> others() {
        return all.subList(2, all.size());
    }

    /** Returns the upstreams that the migration retires: all that are not declared as Holdfast. */
    public List<UpstreamSettings> sources() {
        return all.stream().filter(upstream -> upstream.kind() != UpstreamSettings.Kind.HOLDFAST).toList();
    }

    /** Returns whether the migration retires the upstream with this name. */
    public boolean isSource(String name) {
        return sources().stream().anyMatch(source -> source.name().equals(name));
    }

    /** Names an upstream in a message. */
    public String describe(UpstreamSettings upstream) {
        if (upstream.equals(old())) {
            return "the old engine";
        }
        return upstream.equals(fresh()) ? "Holdfast" : "upstream " + upstream.name();
    }

    /** Returns the names of all upstreams, the old engine first. */
    public List<String> upstreams() {
        return all.stream().map(UpstreamSettings::name).toList();
    }

    /** Returns these settings with the steps and gates of others, and the longer of the two retention periods. */
    public Settings withPolicyOf(Settings other) {
        return new Settings(service, journal, all, rules, keys, other.steps, other.hold, other.isAuto,
                keep.compareTo(other.keep) > 0 ? keep : other.keep, other.gates);
    }

    /** The journal without what may be a password. */
    public String shownJournal() {
        return journal.replaceFirst("[?;&].*", "").replaceFirst("//.*@", "//");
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

    /** Omits credentials. */
    @Override
    public String toString() {
        return toJson();
    }

    /** Returns the Holdfast engines, which remain after the migration. */
    public List<UpstreamSettings> targets() {
        return all().stream().filter(upstream -> !isSource(upstream.name())).toList();
    }
}
