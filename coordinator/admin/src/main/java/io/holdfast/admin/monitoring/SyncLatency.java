package io.holdfast.admin.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** A reading of the cumulative histogram of the time that log entries take to become durable. */
record SyncLatency(HistogramSnapshot histogram) {

    static final SyncLatency NONE = new SyncLatency(HistogramSnapshot.empty(0, 0, 0));

    static SyncLatency read(MeterRegistry registry) {
        Timer timer = registry.find("holdfast.log.append").timer();
        return timer == null ? NONE : new SyncLatency(timer.takeSnapshot());
    }

    /** An upper bound on a percentile of the entries since an earlier reading; empty if there were none. */
    OptionalLong percentileMillis(int percent, SyncLatency earlier) {
        long rank = Math.ceilDiv((histogram.count() - earlier.histogram.count()) * percent, 100);
        if (rank <= 0) {
            return OptionalLong.empty();
        }
        CountAtBucket[] now = histogram.histogramCounts();
        CountAtBucket[] before = earlier.histogram.histogramCounts();
        double bound = histogram.max(TimeUnit.MILLISECONDS);
        for (int i = 0; i < now.length; i++) {
            if (now[i].count() - (i < before.length ? before[i].count() : 0) >= rank) {
                bound = Math.min(bound, now[i].bucket(TimeUnit.MILLISECONDS));
            }
        }
        return OptionalLong.of((long) Math.ceil(bound));
    }
}
