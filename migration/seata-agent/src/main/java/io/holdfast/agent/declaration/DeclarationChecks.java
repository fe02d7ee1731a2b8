package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class DeclarationChecks {

    private DeclarationChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
