package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class XaChecks {

    private XaChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
