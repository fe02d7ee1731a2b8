package driver;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A TCC action without effects, for measurements. */
@LocalTCC
public interface Empty extends Action {

    @Override
    @TwoPhaseBusinessAction(name = "empty", commitMethod = "confirm", rollbackMethod = "cancel")
    void run(@BusinessActionContextParameter(paramName = "order") String order);

    boolean confirm(BusinessActionContext context);

    boolean cancel(BusinessActionContext context);

    class Bean implements Empty {

        public Bean(Journal unused) {
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "order") String order) {
        }

        @Override
        public boolean confirm(BusinessActionContext context) {
            return true;
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            return true;
        }
    }
}
