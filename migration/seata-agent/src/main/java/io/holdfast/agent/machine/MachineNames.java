package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Keeps a name from resolving to another definition than the application has meant. */
final class MachineNames {
    private static final String REPOSITORY = "saga.engine.repo.impl.StateMachineRepositoryImpl";
    /** The content of each name among the files that are being registered. */
    private static final ThreadLocal<@Nullable Map<Object, Object>> LOADING = new ThreadLocal<>();

    private MachineNames() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(Hook.onSeata(REPOSITORY, "getStateMachine", call -> () -> requireRequested(call)),
                Hook.onSeata(REPOSITORY, ElementMatchers.namedOneOf("registryByResources", "registerByResources"),
                        call -> {
                            LOADING.set(new HashMap<>());
                            return LOADING::remove;
                        }),
                Hook.onSeata(REPOSITORY, ElementMatchers.namedOneOf("registryStateMachine", "registerStateMachine"),
                        MachineNames::requireUnique));
    }

    /** The client joins the name and the tenant with an underscore, and its database may ignore case. */
    private static void requireRequested(Call lookup) {
        Object found = lookup.result();
        if (found != null && !(Members.get(found, "getName").equals(lookup.argument(0))
                && Objects.equals(Members.call(found, "getTenantId"), lookup.arguments()[1]))) {
            throw new IllegalStateException(
                    Veto.refuse("the client confuses the state machine " + lookup.argument(0) + " with "
                            + Members.get(found, "getName") + " of the tenant " + Members.call(found, "getTenantId")
                            + ". Rename one of them"));
        }
    }

    private static @Nullable Completion requireUnique(Call registration) {
        Map<Object, Object> loading = LOADING.get();
        if (loading != null) {
            Object name = Members.get(registration.argument(0), "getName");
            Object content = Members.get(registration.argument(0), "getContent");
            if (!loading.computeIfAbsent(name, key -> content).equals(content)
                    && !Waiver.MACHINES.lists(name.toString())) {
                throw new IllegalStateException(Veto.refuse("two files define the state machine " + name
                        + ", and the last would win. Rename or remove one"));
            }
        }
        return null;
    }
}
