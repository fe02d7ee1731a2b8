package io.holdfast.agent;

import io.holdfast.agent.connection.ConnectionChecks;
import io.holdfast.agent.connection.LocalRollbacks;
import io.holdfast.agent.declaration.DeclarationChecks;
import io.holdfast.agent.handoff.HandoffChecks;
import io.holdfast.agent.hook.Installation;
import io.holdfast.agent.lifecycle.LifecycleChecks;
import io.holdfast.agent.machine.MachineChecks;
import io.holdfast.agent.persistence.PersistenceChecks;
import io.holdfast.agent.protocol.ProtocolHooks;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.statement.StatementChecks;
import io.holdfast.agent.table.TableChecks;
import io.holdfast.agent.xa.XaChecks;
import java.lang.instrument.Instrumentation;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entry point of {@code -javaagent}. */
public final class Agent {

    private Agent() {
    }

    public static void premain(@Nullable String options, Instrumentation instrumentation) {
        try {
            if (options != null && !options.isEmpty()) {
                throw new IllegalArgumentException(
                        "remove '=" + options + "' after the jar. Its settings are system properties");
            }
            Waiver.validate();
        } catch (IllegalArgumentException e) {
            // An exception here would abort the JVM with a crash report.
            System.err.println("Holdfast agent: " + e.getMessage() + ". See " + Veto.MANUAL);
            System.exit(2);
        }
        // On a shared method, later checks run inside earlier ones. A statement thus sees the refusals of its table.
        Installation.install(instrumentation,
                Stream.of(HandoffChecks.hooks(), ProtocolHooks.hooks(), LifecycleChecks.hooks(),
                        StatementChecks.hooks(),
                        TableChecks.hooks(),
                        ConnectionChecks.hooks(),
                        PersistenceChecks.hooks(LocalRollbacks::ofQueuedWrites),
                        XaChecks.hooks(),
                        DeclarationChecks.hooks(),
                        MachineChecks.hooks())
                        .flatMap(List::stream).collect(Collectors.toList()),
                HandoffChecks.jdkHooks());
    }
}
