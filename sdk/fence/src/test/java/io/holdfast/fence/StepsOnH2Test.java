package io.holdfast.fence;

import java.sql.DriverManager;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Workflows on H2 in memory. */
@ParameterizedClass
@ValueSource(strings = {"REGULAR", "MySQL", "PostgreSQL"})
class StepsOnH2Test extends StepsContract {

    StepsOnH2Test(String mode) {
        super(() -> DriverManager
                .getConnection("jdbc:h2:mem:steps_" + mode + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=1000;MODE=" + mode));
    }

    @Override
    void require() {
        // H2 is on the class path.
    }
}
