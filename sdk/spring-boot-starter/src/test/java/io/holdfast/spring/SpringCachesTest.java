package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.link.Answer;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** The cache annotations of called methods take effect before the transaction of the fence ends. */
class SpringCachesTest {

    @Configuration
    @EnableCaching
    static class Caching {}

    static class Balances {
        private final DataSource db;

        Balances(DataSource db) {
            this.db = db;
        }

        @Cacheable("spent")
        public int spent() {
            return new JdbcTemplate(db).queryForList("select spent from account", Integer.class).get(0);
        }

        @CacheEvict(cacheNames = "spent", allEntries = true)
        public void spend(int amount) {
            Banks.move(db, "free", "spent", amount);
        }
    }

    static class CachingTill extends Banks.Till {
        private final Balances balances;

        CachingTill(DataSource db, Balances balances) {
            super(db);
            this.balances = balances;
        }

        @Override
        public void pay(int amount) {
            balances.spend(amount);
            CompletableFuture.runAsync(balances::spent, task -> new Thread(null, task, "reader", 0, false).start())
                    .join();
        }

        @Override
        public void refund(int amount) {
            Banks.move(db, "spent", "free", amount);
            if (balances.spent() == 0) {
                throw new RejectedException("refused");
            }
        }
    }

    @Test
    void theCacheKeepsNeitherAnOldNorARolledBackValue() {
        Banks.with(Caching.class, ConcurrentMapCacheManager.class, Balances.class, CachingTill.class).run(context -> {
            Balances balances = context.getBean(Balances.class);
            assertThat(Banks.deliverPayment(context, 30)).isInstanceOf(Answer.Done.class);
            assertThat(Banks.deliver(context, Operation.COMPENSATE, 30)).asString().contains("refused");
            assertThat(balances.spent()).isEqualTo(30);
        });
    }
}
