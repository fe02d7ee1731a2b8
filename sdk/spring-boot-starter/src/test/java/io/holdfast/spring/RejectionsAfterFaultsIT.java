package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.RejectedException;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** An operation that opens its own transaction, in which a library hides the failure of a query. */
class RejectionsAfterFaultsIT {

    static class BlindTill extends Banks.Till {

        BlindTill(DataSource db) {
            super(db);
        }

        /** @param state of the SQL error */
        @Override
        @Transactional
        public void pay(int state) {
            try {
                new JdbcTemplate(db).execute("do $$ begin raise using errcode = '" + state + "'; end $$");
            } catch (DataAccessException hidden) {
                throw new RejectedException("unknown account");
            }
        }
    }

    @Test
    void onlyARejectionAfterAFaultIsRetried() throws IOException {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            Banks.on(postgres.getPostgresDatabase(), BlindTill.class)
                    .withPropertyValues("holdfast.branches.payment.fence=intent", "holdfast.fence.create=always")
                    .run(context -> {
                        assertThat(Banks.deliverPayment(context, 53200)).asString().startsWith("Failed")
                                .contains("is not final");
                        // A slow failure keeps the branch's lease.
                        new JdbcTemplate(postgres.getPostgresDatabase()).execute("delete from holdfast_fence");
                        assertThat(Banks.deliverPayment(context, 23505)).asString().startsWith("Rejected");
                    });
        }
    }
}
