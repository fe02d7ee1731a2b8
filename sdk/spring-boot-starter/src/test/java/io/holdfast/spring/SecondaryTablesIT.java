package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.SecondaryTable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** The lock that guards an entity needs no row in its secondary table. */
class SecondaryTablesIT extends JpaApplication {
    @Entity(name = "Pallet")
    @SecondaryTable(name = "pallet_label")
    static class Pallet {
        @Id
        public long id = 1;
        public int sold;
        @Column(table = "pallet_label")
        public @Nullable String label;
    }

    @Test
    void aConflictIsFoundAndItsRetrySucceeds() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            JdbcTemplate rival = new JdbcTemplate(postgres.getPostgresDatabase());
            applicationOn(postgres.getPostgresDatabase(), Pallet.class)
                    .withPropertyValues("holdfast.fence.create=always").run(context -> {
                        rival.update("insert into Pallet (id, sold) values (1, 0)");
                        code = () -> {
                            entities(context).find(Pallet.class, 1L).sold++;
                            rival.update(
                                    "update Pallet set sold = sold + 10 where id in (select id from Pallet for update skip locked)");
                        };

                        assertThat(deliver(context, Operation.ACTION)).asString().contains("differs from its row");
                        assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
                        assertThat(rival.queryForObject("select sold from Pallet", Integer.class)).isEqualTo(11);
                    });
        }
    }
}
