package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import java.util.List;

/** A workload with its baseline. */
interface Benchmark {

    List<BenchResult> run(Run run) throws Exception;
}
