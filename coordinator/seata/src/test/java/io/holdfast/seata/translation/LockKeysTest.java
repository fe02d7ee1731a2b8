package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.seata.codec.ResourceIds;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockKeysTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"stock:1,2;orders:7_a|stock=1 stock=2 orders=7_a", "STOCK:1;|stock=1",
            "t:1;u:2,3|t=1 u=2 u=3", "t:a;b,c;u:d|t=a t=c u=d", "t:a;b,c:d,e|t=a t=c:d t=e",
            "t:12:30,13:00|t=12:30 t=13:00", "t:a;,b|t=a t=b", "t:|t=", "t:1;p&l:2;खाता:3|t=1 p&l=2 खाता=3",
            "t:[1, -2]_7,[1, 3]_7|t=[1 -2]_7 t=[1 3]_7"})
    void exactlyTheNamedRowsAreLocked(String text, String rows) {
        assertThat(rows(text, "shop")).isEqualTo(rows);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"jdbc:mysql://db/Shop|`shop`.`Stock`:1;north.stock:1|stock=1 north.stock=1",
            "***@tcp(db:3306)/shop|SHOP.STOCK:1;|stock=1",
            "jdbc:postgresql://db/shop|\"public\".\"t\":2;shop.t:2|t=2 shop.t=2",
            "jdbc:postgresql://db/shop?currentSchema=acme|acme.t:2;public.t:2|t=2 public.t=2"})
    void onlyTheDefaultSchemaIsDroppedFromATable(String resourceId, String text, String rows) {
        assertThat(rows(text, ResourceIds.defaultSchema(resourceId))).isEqualTo(rows);
    }

    @Test
    void aKeyWithoutATableIsRefused() {
        assertThatThrownBy(() -> LockKeys.parse("1,2", "")).hasMessageContaining("no table");
    }

    @Test
    void aliasesConflictInBothDirections() {
        DatabaseAliases aliases = DatabaseAliases
                .parse(List.of("jdbc:mysql://db/shop?x=1  app:s3cret@tcp(proxy:6033)/shop"));
        assertThat(aliases.locks("jdbc:mariadb://db/shop", List.of()).names()).containsExactly("db:3306/shop", "*",
                "proxy:6033/shop");
        assertThat(aliases.locks("***@tcp(proxy:6033)/shop", List.of()).names()).containsExactly("proxy:6033/shop", "*",
                "db:3306/shop");
        assertThatThrownBy(() -> DatabaseAliases.parse(List.of("app:s3cret@tcp(db)/shop")))
                .hasMessageContaining("separated by spaces").hasMessageNotContaining("s3cret");
    }

    private static String rows(String text, String defaultSchema) {
        return LockKeys.parse(text, defaultSchema).stream().map(row -> row.table() + "=" + row.key())
                .collect(Collectors.joining(" "));
    }
}
