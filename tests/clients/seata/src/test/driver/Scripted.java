package driver;

import javax.sql.DataSource;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A TCC action whose Confirm runs steps of {@link Sessions}, and records the start of their errors. */
@LocalTCC
public interface Scripted extends Action {

    /** @param script the id of an order and the steps, one per line */
    @Override
    @TwoPhaseBusinessAction(name = "scripted", commitMethod = "confirm", rollbackMethod = "cancel")
    void run(@BusinessActionContextParameter(paramName = "script") String script);

    boolean confirm(BusinessActionContext context) throws Exception;

    boolean cancel(BusinessActionContext context);

    class Bean implements Scripted {

        private final DataSource pool = Databases.pool("orders");
        private final Journal journal;

        public Bean(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "script") String script) {
        }

        @Override
        public boolean confirm(BusinessActionContext context) throws Exception {
            String[] script = ((String) context.getActionContext("script")).split("\n", 2);
            String errors = Sessions.run(pool, script[1].split("\n"));
            return journal.record(script[0], String.format("%.80s", errors));
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            return true;
        }
    }
}
