package io.holdfast.bench.measure;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One line of the table.
 *
 * @param name    of the measurement
 * @param baseline   the figure without Holdfast
 * @param holdfast the figure with Holdfast
 * @param ratio   Holdfast to baseline; for rates the median of the ratios of all rounds
 * @param details further figures by their JSON names, in their order of display
 */
public record BenchResult(String name, Figure baseline, Figure holdfast, double ratio, Map<String, Object> details,
        Conditions conditions) {

    /** The key of the latency, which every row has; the value is null where it has no meaning. */
    private static final String P50 = "p50_us";
    private static final String P99 = "p99_us";

    public BenchResult {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    /** The result of rates that were measured in rounds. */
    public static BenchResult ofRounds(String name, String baseline, String holdfast, Rounds rounds,
            Conditions conditions) {
        Measured measured = rounds.holdfast();
        Measured ofBaseline = rounds.baseline();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(P50, measured.p50Micros());
        details.put(P99, measured.p99Micros());
        details.put("p999_us", measured.p999Micros());
        details.put("cpu_us", measured.cpuMicrosPerOp());
        details.put("floor_p50_us", ofBaseline.p50Micros());
        details.put("floor_p99_us", ofBaseline.p99Micros());
        details.put("floor_cpu_us", ofBaseline.cpuMicrosPerOp());
        // The ratio if only the processors limited the speed, and no other program used them.
        details.put("cpu_ratio", ofBaseline.cpuMicrosPerOp() / measured.cpuMicrosPerOp());
        details.put("turns", rounds.count());
        details.put("warm_up_ms", rounds.holdfastWarmUpMillis());
        details.put("floor_warm_up_ms", rounds.baselineWarmUpMillis());
        return new BenchResult(name, new Figure(ofBaseline.opsPerSecond(), "/s", baseline),
                new Figure(measured.opsPerSecond(), "/s", holdfast), rounds.ratio(), details, conditions);
    }

    /** The result of two figures. */
    public static BenchResult ofFigures(String name, Figure baseline, Figure holdfast,
            Conditions conditions) {
        return new BenchResult(name, baseline, holdfast, holdfast.value() / baseline.value(), Map.of(), conditions);
    }

    /** Adds a figure. */
    public BenchResult with(String key, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.put(key, value);
        return new BenchResult(name, baseline, holdfast, ratio, more, conditions);
    }

    /** The row in the JSON file. */
    public Map<String, Object> json() {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", name);
        row.put("floor", baseline.value());
        row.put("product", holdfast.value());
        row.put("unit", holdfast.unit());
        row.put("ratio", ratio);
        row.put(P50, details.get(P50));
        row.put(P99, details.get(P99));
        row.putAll(details);
        row.put("floor_is", baseline.what());
        row.put("product_is", holdfast.what());
        row.put("sync_p50_us", conditions.sync().p50Micros());
        row.put("sync_p99_us", conditions.sync().p99Micros());
        row.put("load_start", conditions.loadStart());
        row.put("load_end", conditions.loadEnd());
        row.put("processors", conditions.machine().processors());
        row.put("memory_bytes", conditions.machine().memoryBytes());
        row.put("max_heap_bytes", conditions.machine().maxHeapBytes());
        row.put("file_system", conditions.machine().fileSystem());
        row.put("java", conditions.machine().java());
        return row;
    }
}
