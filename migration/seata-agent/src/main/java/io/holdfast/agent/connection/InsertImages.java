package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Makes the client read inserted rows with a lock. A plain read would fix InnoDB's snapshot before the application has taken its locks. */
final class InsertImages {

    private static final ThreadLocal<Boolean> IS_DUE = ThreadLocal.withInitial(() -> false);

    private InsertImages() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.exec.BaseTransactionalExecutor",
                        ElementMatchers.named("buildTableRecords").and(ElementMatchers.takesArguments(Map.class)),
                        call -> {
                            IS_DUE.set(true);
                            return IS_DUE::remove;
                        }),
                Hook.on(Driver.connections(), ElementMatchers.named("prepareStatement"), InsertImages::addLock));
    }

    private static @Nullable Completion addLock(Call call) {
        if (IS_DUE.get() && Driver.of(call.type()) != Driver.POSTGRESQL) {
            IS_DUE.remove();
            call.arguments()[0] = call.argument(0) + " FOR UPDATE";
        }
        return null;
    }
}
