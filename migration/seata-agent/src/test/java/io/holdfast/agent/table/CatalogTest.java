package io.holdfast.agent.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogTest {

    @Test
    void partialRevocationHidesTheTriggersOfItsDatabase() throws SQLException {
        Catalog catalog = new Catalog(false, (query, parameters) -> List.of(
                "GRANT SELECT, INSERT, UPDATE, TRIGGER ON *.* TO `p`@`%`",
                "REVOKE TRIGGER ON `orders`.* FROM `p`@`%`"));

        assertThat(catalog.showsTriggers("orders")).isFalse();
        assertThat(catalog.showsTriggers("billing")).isTrue();
    }

    @Test
    void onlyAGlobalGrantWithoutRevocationsShowsAllForeignKeys() throws SQLException {
        String global = "GRANT SELECT, REFERENCES ON *.* TO `p`@`%`";

        assertThat(showsAllForeignKeys(global)).isTrue();
        assertThat(showsAllForeignKeys(global, "REVOKE REFERENCES ON `loyalty`.* FROM `p`@`%`")).isFalse();
        assertThat(showsAllForeignKeys("GRANT ALL PRIVILEGES ON `orders`.* TO `p`@`%`")).isFalse();
    }

    private static boolean showsAllForeignKeys(String... grants) throws SQLException {
        return new Catalog(false, (query, parameters) -> List.of(grants)).showsAllForeignKeys();
    }
}
