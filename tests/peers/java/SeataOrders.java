import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.integration.tx.api.fence.DefaultCommonFenceHandler;
import org.apache.seata.integration.tx.api.util.ProxyUtil;
import org.apache.seata.rm.RMClient;
import org.apache.seata.rm.fence.SpringFenceHandler;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** The order as a TCC with Seata's client and its fence. */
public final class SeataOrders {

    @LocalTCC
    public interface Rows {
        @TwoPhaseBusinessAction(name = "rows", commitMethod = "confirm", rollbackMethod = "cancel", useTCCFence = true)
        boolean reserve(BusinessActionContext context, @BusinessActionContextParameter("table") String table,
                @BusinessActionContextParameter("id") int id);
        boolean confirm(BusinessActionContext context);
        boolean cancel(BusinessActionContext context);
    }

    private static DataSource db;

    public static class Tables implements Rows {
        @Override
        public boolean reserve(BusinessActionContext context, @BusinessActionContextParameter("table") String table,
                @BusinessActionContextParameter("id") int id) {
            return run(Orders.RESERVE, table, id);
        }

        @Override public boolean confirm(BusinessActionContext context) { return finish(Orders.CONFIRM, context); }
        @Override public boolean cancel(BusinessActionContext context) { return finish(Orders.CANCEL, context); }

        private static boolean finish(String sql, BusinessActionContext context) {
            return run(sql, context.getActionContext("table", String.class), context.getActionContext("id", Integer.class));
        }

        /** Uses the transaction of the fence. Only an exception rolls back the fence row of a Try. */
        private static boolean run(String sql, String table, int id) {
            try {
                if (!Orders.update(DataSourceUtils.getConnection(db), sql, table, id)) {
                    throw new IllegalStateException("nothing is free");
                }
                return true;
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public static void main(String[] args) {
        System.setProperty("config.type", "file");
        System.setProperty("config.file.name", "file.conf");
        System.setProperty("registry.type", "file");
        System.setProperty("service.vgroupMapping.default_tx_group", "default");
        System.setProperty("service.default.grouplist", "127.0.0.1:43220");
        db = Orders.pool(args[0]);
        new JdbcTemplate(db).execute("""
                create table if not exists tcc_fence_log (xid varchar(128), branch_id bigint, action_name varchar(64), status smallint,
                    gmt_create timestamp(3), gmt_modified timestamp(3), primary key (xid, branch_id));
                create index if not exists fence_modified on tcc_fence_log (gmt_modified);
                create index if not exists fence_status on tcc_fence_log (status)""");
        SpringFenceHandler.setDataSource(db);
        SpringFenceHandler.setTransactionTemplate(new TransactionTemplate(new DataSourceTransactionManager(db)));
        DefaultCommonFenceHandler.get().setFenceHandler(new SpringFenceHandler());
        TMClient.init("orders", "default_tx_group");
        RMClient.init("orders", "default_tx_group");
        Rows rows = ProxyUtil.createProxy(new Tables());
        Orders.serve((item, buyer) -> {
            GlobalTransaction order = GlobalTransactionContext.createNew();
            try {
                order.begin(30_000, "order");
                try {
                    rows.reserve(null, "stock", item);
                    rows.reserve(null, "money", buyer);
                } catch (RuntimeException e) {
                    order.rollback();
                    if (String.valueOf(e.getMessage()).contains("nothing is free")) {
                        return false;
                    }
                    throw e;
                }
                order.commit();
                // A commit also returns normally if the transaction has timed out or is unknown.
                if (order.getLocalStatus() != GlobalStatus.Committed) {
                    throw new IllegalStateException("the status after the commit is " + order.getLocalStatus());
                }
                return true;
            } finally {
                RootContext.unbind();
            }
        });
    }
}
