package io.holdfast.agent.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationTest {

    @ParameterizedTest
    @CsvSource({"MySQL's CHECK, HY000, 3819, true", "division by zero, 22012, 0, true", "duplicate, 23505, 0, true",
            "lock timeout, HY000, 1205, false", "no state, , 0, false"})
    void errorsThatRevealRowValuesAreRecognized(String error, String state, int code, boolean dependsOnRows) {
        assertThat(Isolation.dependsOnRows(new SQLException(error, state, code))).isEqualTo(dependsOnRows);
    }
}
