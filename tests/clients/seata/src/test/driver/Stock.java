package driver;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A TCC action. */
@LocalTCC
public interface Stock extends Action {

    @Override
    @TwoPhaseBusinessAction(name = "stock", commitMethod = "confirm", rollbackMethod = "cancel")
    void run(@BusinessActionContextParameter(paramName = "order") String order);

    boolean confirm(BusinessActionContext context);

    boolean cancel(BusinessActionContext context);

    class Bean implements Stock {

        private final Journal journal;

        public Bean(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "order") String order) {
            journal.record(order, "try stock");
        }

        @Override
        public boolean confirm(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"), "confirm stock");
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"), "cancel stock");
        }
    }
}
