package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.lock.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockKeysTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"stock:1,2;orders:7_a|stock=1 stock=2 orders=7_a", "STOCK:1;|stock=1",
            "`shop`.`Stock`:1;\"public\".\"t\":2|stock=1 t=2", "t:a;b,c;u:d|t=a t=c u=d",
            "t:12:30,13:00|t=12:30 t=13:00",
            "t:a;,b|t=a t=b", "t:a;b=c:d,e|t=a t=e b=c=d b=c=e", "t:|t=",
            "t:1;u:2,3|t=1 t=3 u=2 u=3", "t:1;p&l:2;खाता:3|t=1 p&l=2 खाता=3", "a:b:1,2|a=b:1 a=2 a=b:2",
            "t:[B@1f2e_7|t=(binary)_7", "t:[1, -2]_7|t=(binary)_7"})
    void everyRowIsFound(String text, String rows) {
        assertThat(LockKeys.parse(text, Set.of()).stream().map(row -> row.table() + "=" + row.key())
                .collect(Collectors.joining(" "))).isEqualTo(rows);
    }

    @Test
    void aKeyWithoutATableIsRefused() {
        assertThatThrownBy(() -> LockKeys.parse("1,2", Set.of())).hasMessageContaining("no table");
    }

    @Test
    void aliasesConflictInBothDirections() {
        DatabaseAliases aliases = DatabaseAliases
                .parse(List.of("jdbc:mysql://db/shop?x=1  app:s3cret@tcp(proxy:6033)/shop"));
        assertThat(aliases.locks("jdbc:mariadb://db/shop", List.of(), true).aliases()).containsExactly("*",
                "proxy:6033/shop");
        assertThat(aliases.locks("***@tcp(proxy:6033)/shop", List.of(), true).aliases()).containsExactly("*",
                "db:3306/shop");
        assertThatThrownBy(() -> DatabaseAliases.parse(List.of("app:s3cret@tcp(db)/shop")))
                .hasMessageContaining("separated by spaces").hasMessageNotContaining("s3cret");
    }

    @Test
    void aTrustedBinaryKeyIsOneRow() {
        assertThat(LockKeys.parse("t:[1, -2],[1, 3]", Set.of(Risk.BINARY_KEYS))).extracting(row -> row.key())
                .containsExactly("[1 -2]",
                        "[1 3]");
    }

    @ParameterizedTest
    @CsvSource({"jdbc:mysql://10.0.0.7/shop", "'jdbc:mysql:loadbalance://a,b/shop'", "jdbc:p6spy:mysql://db/shop",
            "jdbc:postgresql://db/shop?currentSchema=acme", "jdbc:oracle:thin:@//db:1521/shop"})
    void addressesSeparateLocksOnlyIfAllAliasesAreListed(String id) {
        assertThat(DatabaseAliases.NONE.locks(id, List.of(), false).database()).isEqualTo("*");
        assertThat(DatabaseAliases.NONE.locks(id, List.of(), false).displayName()).contains("/shop");
        assertThat(DatabaseAliases.NONE.locks(id, List.of(), true).database()).doesNotContain("*");
    }

    @Test
    void aRowHasOneLockWhateverSurroundsIt() {
        Random random = new Random(7);
        for (int round = 0; round < 20_000; round++) {
            List<String> statements = new ArrayList<>();
            List<Row> expected = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                String table = randomText(random, "tu&,/ (");
                List<String> keys = List.of(randomText(random, "1t;:,"), randomText(random, "12u;:"));
                statements.add(table + ":" + String.join(",", keys));
                keys.forEach(key -> expected.add(LockKeys.parse(table + ":" + key, Set.of()).getFirst()));
            }
            String text = String.join(";", statements);
            assertThat(LockKeys.parse(text, Set.of())).as(text).containsAll(expected);
        }
    }

    @Test
    void trustedSeparatorsLockEachKeyUnderOneTable() {
        assertThat(LockKeys.parse("t:1;u:2,3", Set.of(Risk.KEY_SEPARATORS))).containsExactly(new Row("t", "1"),
                new Row("u", "2"), new Row("u", "3"));
    }

    private static String randomText(Random random, String alphabet) {
        return random.ints(1 + random.nextInt(5), 0, alphabet.length()).mapToObj(at -> alphabet.substring(at, at + 1))
                .collect(Collectors.joining());
    }
}
