package io.holdfast.agent;

import io.holdfast.agent.connection.ConnectionChecks;
import io.holdfast.agent.declaration.DeclarationChecks;
import io.holdfast.agent.hook.Installation;
import io.holdfast.agent.machine.MachineChecks;
import io.holdfast.agent.protocol.ProtocolHooks;
import io.holdfast.agent.protocol.Veto;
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
        if (options != null && !options.isEmpty()) {
            throw new IllegalArgumentException("Holdfast agent: remove '=" + options
                    + "' after the jar. Its settings are system properties; see " + Veto.MANUAL);
        }
        Installation.install(instrumentation, Stream.of(ProtocolHooks.hooks(), StatementChecks.hooks(),
                TableChecks.hooks(),
                ConnectionChecks.hooks(),
                XaChecks.hooks(),
                DeclarationChecks.hooks(),
                MachineChecks.hooks())
                .flatMap(List::stream).collect(Collectors.toList()));
    }
}
