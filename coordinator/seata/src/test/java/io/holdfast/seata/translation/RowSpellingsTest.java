package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.lock.Row;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowSpellingsTest {

    private static List<Row> locked(String lockKey) {
        return RowSpellings.withCommonNames(LockKeys.parse(lockKey, Set.of()), false, Set.of());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            t:1_2027-01-02T10:00,        t:1_2027-01-02 10:00:00.0
            t:1_2027-01-02 20:00:07.5,   t:1_2027-01-03 01:45:07.5
            t:2027-01-02T10:00:07.500Z,  t:2027-01-02T18:00:07.5+08:00
            't:DE1  _a ',                t:DE1_a
            t:70.00_1.50,                t:70_1.5
            t:2027-01-05,                t:2027-01-04
            t:7_10:00:00,                t:7_02:00:00
            t:2027-01-01_7,              t:2027_7
            t:2026-12-31_7,              t:2027_7
            t:7_true,                    t:7_1
            s4:1,                        s4_p0:1
            order_item:1,                order_item_2027_01:1
            stock:1,                     stock_default:1
            """)
    void spellingsOfOneRowConflict(String one, String other) {
        assertThat(locked(one)).containsAnyElementsOf(locked(other)).containsAll(LockKeys.parse(one, Set.of()));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            t:1_2027-01-02T10:00,  t:2_2027-01-02T10:00
            t:2027-01-02T10:00,    t:2027-01-02T10:01
            t:2027-01-05_1,        t:2027-01-05_2
            t:2027,                t:2028
            order:1,               order_item:1
            stock_0:1,             stock_1:2
            """)
    void otherRowsDoNot(String one, String other) {
        assertThat(locked(one)).doesNotContainAnyElementsOf(locked(other));
    }

    @ParameterizedTest
    @CsvSource({"pos_eu:1", "pos2027:1", "archive:1"})
    void partitionTableOfAnyNameConflictsWithItsParent(String partition) {
        List<Row> rows = LockKeys.parse(partition, Set.of());
        List<Row> parent = RowSpellings.withCommonNames(List.of(new Row("pos", "1")), true, Set.of());

        assertThat(RowSpellings.withCommonNames(rows, true, Set.of())).containsAnyElementsOf(parent);
        assertThat(RowSpellings.withCommonNames(rows, true, Set.of(Risk.TABLE_ALIASES))).isEqualTo(rows);
    }
}
