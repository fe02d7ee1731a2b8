package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.lock.Row;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowSpellingsTest {

    private static List<Row> locked(String lockKey) {
        return RowSpellings.withCommonNames(LockKeys.parse(lockKey, false), false);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            t:1_2027-01-02T10:00,        t:1_2027-01-02 10:00:00.0
            t:1_2027-01-02 20:00:07.5,   t:1_2027-01-03 01:45:07.5
            t:2027-01-02T10:00:07.500Z,  t:2027-01-02T18:00:07.5+08:00
            't:DE1  _a ',                t:DE1_a
            t:70.00_1.50,                t:70_1.5
            t:7_true,                    t:7_1
            s4:1,                        s4_p0:1
            order_item:1,                order_item_2027_01:1
            stock:1,                     stock_default:1
            """)
    void spellingsOfOneRowConflict(String one, String other) {
        assertThat(locked(one)).containsAnyElementsOf(locked(other)).containsAll(LockKeys.parse(one, false));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            t:1_2027-01-02T10:00,  t:2_2027-01-02T10:00
            t:2027-01-02T10:00,    t:2027-01-02T10:01
            order:1,               order_item:1
            stock_0:1,             stock_1:2
            """)
    void otherRowsDoNot(String one, String other) {
        assertThat(locked(one)).doesNotContainAnyElementsOf(locked(other));
    }

    @ParameterizedTest
    @CsvSource({"pos_eu:1", "pos2027:1", "pos$1:1", "pos_2027_jan:1"})
    void partitionTableWithAnySuffixConflictsWithItsParent(String partition) {
        assertThat(RowSpellings.withCommonNames(LockKeys.parse(partition, false), true)).containsAll(locked("pos:1"));
    }
}
