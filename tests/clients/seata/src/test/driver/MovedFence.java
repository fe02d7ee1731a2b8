package driver;

import com.alibaba.druid.pool.DruidDataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A fence whose pool has one connection, so that phase 2 inherits the session of other work. */
final class MovedFence {

    private static final DruidDataSource POOL = (DruidDataSource) Databases
            .pool(System.getProperty("driver.fenceDatabase", "orders"));

    private MovedFence() {
    }

    static void configure(ApplicationContext beans, String... none) throws Exception {
        POOL.setMaxActive(1);
        Fenced.configure(POOL, new TransactionTemplate(new DataSourceTransactionManager(POOL)));
    }

    static Object reserve(ApplicationContext beans, String... write) throws Exception {
        configure(beans);
        return beans.getBean(Fenced.class).reserve(() -> new JdbcTemplate(POOL).update(write[0]) == 1);
    }

    static void inSession(ApplicationContext beans, String... sql) {
        new JdbcTemplate(POOL).execute(sql[0]);
    }
}
