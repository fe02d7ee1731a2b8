package io.holdfast.agent.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowCountsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"insert into entry values (?) | true",
            "insert ignore into entry values (?) | false",
            "insert into entry select id from account where id = ? | false",
            "update account set balance = 0 where id = ? | false"})
    void batchWithoutCountsProvesOnlyAPlainInsertion(String sql, boolean isChange) throws SQLException {
        Call batch = new Call(null, Statement.class, "executeBatch", "", new Object[0]);
        batch.returnInstead(new int[]{Statement.SUCCESS_NO_INFO, Statement.SUCCESS_NO_INFO});

        assertThat(RowCounts.indicateChange(batch, Tokens.split(sql, false))).isEqualTo(isChange);
    }
}
