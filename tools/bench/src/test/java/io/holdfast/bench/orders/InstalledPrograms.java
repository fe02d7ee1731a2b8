package io.holdfast.bench.orders;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.components.Programs;
import java.util.List;

/** Skips tests whose database is not installed. */
public final class InstalledPrograms {
    private InstalledPrograms() {
    }

    public static void assume(List<String> programs) {
        for (String program : programs) {
            assumeTrue("1".equals(System.getenv("HOLDFAST_REQUIRE_ALL")) || Programs.find(program).isPresent(),
                    program + " is not installed: run scripts/components.sh");
        }
    }
}
