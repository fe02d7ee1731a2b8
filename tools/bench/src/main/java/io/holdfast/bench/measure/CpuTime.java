package io.holdfast.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import io.holdfast.components.ChildProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/** Processor time of the measured processes so far, in nanoseconds. */
public interface CpuTime {

    long nanos() throws IOException;

    /** The processor time of this process. */
    static CpuTime ofThisProcess() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())::getProcessCpuTime;
    }

    /** The sum of this process and a child. */
    static CpuTime with(ChildProcess child) {
        CpuTime own = ofThisProcess();
        return () -> own.nanos() + child.cpuNanos();
    }
}
