package io.holdfast.agent.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RecentVerdictsTest {

    @Test
    void repeatsAnInspectionOnceTheBoundHasEvictedIt() throws SQLException {
        RecentVerdicts<String> verdicts = new RecentVerdicts<>();
        for (int i = 0; i <= RecentVerdicts.MAX_ENTRIES; i++) {
            verdicts.get(Collections.singletonList("table" + i), () -> "first");
        }
        assertThat(verdicts.get(Collections.singletonList("table0"), () -> "second")).isEqualTo("second");
    }
}
