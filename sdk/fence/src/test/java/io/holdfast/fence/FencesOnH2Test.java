package io.holdfast.fence;

import java.sql.DriverManager;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The fences on H2 in memory, in the modes that tests of services use. */
@ParameterizedClass
@ValueSource(strings = {"REGULAR", "MySQL", "PostgreSQL"})
class FencesOnH2Test extends FenceContract {

    FencesOnH2Test(String mode) {
        super(() -> DriverManager
                .getConnection("jdbc:h2:mem:fences_" + mode + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=1000;MODE=" + mode));
    }

    @Override
    void require() {
        // H2 is on the class path.
    }
}
