package driver;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A TCC action whose Try adds to its context, which the client then reports. */
@LocalTCC
public interface Receipt extends Action {

    @Override
    @TwoPhaseBusinessAction(name = "receipt", commitMethod = "confirm", rollbackMethod = "cancel")
    void run(@BusinessActionContextParameter(paramName = "order") String order);

    boolean confirm(BusinessActionContext context);

    boolean cancel(BusinessActionContext context);

    class Bean implements Receipt {

        private final Journal journal;

        public Bean(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "order") String order) {
            journal.record(order, "try receipt");
            BusinessActionContextUtil.addContext("number", "R-7");
        }

        @Override
        public boolean confirm(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"),
                    "confirm receipt " + context.getActionContext("number"));
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"), "cancel receipt");
        }
    }
}
