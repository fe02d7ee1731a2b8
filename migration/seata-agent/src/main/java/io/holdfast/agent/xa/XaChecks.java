package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Hook;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hooks of this package. */
public final class XaChecks {

    private XaChecks() {
    }

    public static List<Hook> hooks() {
        return Stream.of(ConnectionHooks.hooks(), StatementHooks.hooks(), DecisionHooks.hooks(), PoolHooks.hooks())
                .flatMap(List::stream).collect(Collectors.toList());
    }
}
