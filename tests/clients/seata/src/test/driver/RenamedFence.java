package driver;

import java.time.Duration;
import java.util.Date;
import javax.sql.DataSource;
import org.apache.seata.common.Constants;
import org.apache.seata.common.holder.ObjectHolder;
import org.apache.seata.rm.fence.SpringFenceConfig;
import org.apache.seata.rm.fence.SpringFenceHandler;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/** Configures the fence as Seata's starter does for {@code log-table-name}. */
final class RenamedFence {

    private RenamedFence() {
    }

    static Object configure(ApplicationContext beans, String... table) {
        DataSource pool = Databases.pool("orders");
        SpringFenceConfig config = new SpringFenceConfig(pool, new DataSourceTransactionManager(pool));
        ObjectHolder.INSTANCE.setObject(Constants.BEAN_NAME_SPRING_FENCE_CONFIG, config);
        config.setLogTableName(table[0]);
        config.setCleanPeriod(Duration.ZERO);
        config.afterPropertiesSet();
        return "";
    }

    /** Returns the number of deleted rows. */
    static Object clean(ApplicationContext beans, String... none) {
        return new SpringFenceHandler().deleteFenceByDate(new Date());
    }
}
