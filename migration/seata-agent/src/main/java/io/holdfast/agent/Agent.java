package io.holdfast.agent;

import io.holdfast.agent.at.CalendarParameters;
import io.holdfast.agent.at.ConflictingInserts;
import io.holdfast.agent.at.MissedRows;
import io.holdfast.agent.at.RepeatedWrites;
import io.holdfast.agent.at.ReusedStatements;
import io.holdfast.agent.at.UnloggedWrites;
import io.holdfast.agent.fence.FenceCleanup;
import io.holdfast.agent.hook.Installation;
import io.holdfast.agent.hook.Repair;
import io.holdfast.agent.saga.SharedExpressions;
import io.holdfast.agent.xa.DriverAdapters;
import io.holdfast.agent.xa.RowLimits;
import io.holdfast.agent.xa.XaTransactions;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The entry point of {@code -javaagent}. */
public final class Agent {

    /** The agent can be given twice, on the command line and in {@code JAVA_TOOL_OPTIONS}. */
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private Agent() {
    }

    public static void premain(@Nullable String options, Instrumentation instrumentation) {
        if (STARTED.compareAndSet(false, true)) {
            Installation.install(instrumentation, repairs());
        }
    }

    /** On a shared method, a later repair runs inside an earlier one. */
    private static List<Repair> repairs() {
        List<Repair> repairs = new ArrayList<>();
        repairs.add(Announcement.repair());
        repairs.add(XaTransactions.repair());
        repairs.add(DriverAdapters.repair());
        repairs.add(RowLimits.repair());
        repairs.add(FenceCleanup.repair());
        repairs.add(SharedExpressions.repair());
        repairs.add(ReusedStatements.repair());
        repairs.add(RepeatedWrites.repair());
        repairs.add(MissedRows.repair());
        repairs.add(CalendarParameters.repair());
        repairs.add(ConflictingInserts.repair());
        repairs.add(UnloggedWrites.repair());
        return repairs;
    }
}
