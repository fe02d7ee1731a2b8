package io.holdfast.node.engine;

import io.holdfast.raft.MemberProgress;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The progress of each member. Only the leader knows it, so only the leader reports it. */
final class GroupMetrics implements MeterBinder {

    private static final double MILLIS = 1_000.0;

    private final Supplier<List<MemberProgress>> progress;
    private volatile @Nullable Gauges gauges;

    private record Gauges(MultiGauge up, MultiGauge silent, MultiGauge missing) {}

    /** @param progress of all members; empty while this node does not lead */
    GroupMetrics(Supplier<List<MemberProgress>> progress) {
        this.progress = progress;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauges = new Gauges(
                gauge(registry, "holdfast.cluster.member.up", "1 if the member has recently responded to the leader"),
                gauge(registry, "holdfast.cluster.member.silent.seconds",
                        "Seconds since the member last responded to the leader"),
                gauge(registry, "holdfast.cluster.member.missing.entries",
                        "Replication lag of the member, in log entries"));
        look();
    }

    private static MultiGauge gauge(MeterRegistry registry, String name, String description) {
        return MultiGauge.builder(name).description(description).register(registry);
    }

    /** Updates the values from the leader's present knowledge. */
    void look() {
        Gauges known = gauges;
        if (known == null) {
            return;
        }
        List<MemberProgress> members = progress.get();
        show(known.up, members, member -> member.isUp() ? 1 : 0);
        show(known.silent, members, member -> member.silentMillis() / MILLIS);
        show(known.missing, members, member -> member.missingEntries() == MemberProgress.UNKNOWN
                ? Double.NaN
                : member.missingEntries());
    }

    private static void show(MultiGauge gauge, List<MemberProgress> members, ToDoubleFunction<MemberProgress> figure) {
        gauge.register(members.stream().<MultiGauge.Row<?>>map(member -> MultiGauge.Row
                .of(Tags.of("member", member.id()), figure.applyAsDouble(member))).toList(), true);
    }
}
