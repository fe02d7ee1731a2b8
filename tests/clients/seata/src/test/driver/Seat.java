package driver;

import java.util.function.Predicate;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A TCC action whose caller supplies the Try. Phase 2 records the entry {@code value} of its context. */
@LocalTCC
public interface Seat {

    @TwoPhaseBusinessAction(name = "seat")
    boolean reserve(BusinessActionContext context, @BusinessActionContextParameter(paramName = "order") String order,
            @BusinessActionContextParameter(isParamInProperty = true) Object details,
            Predicate<BusinessActionContext> body);

    boolean commit(BusinessActionContext context);

    boolean rollback(BusinessActionContext context);

    class Bean implements Seat {

        private final Journal journal;

        public Bean(Journal journal) {
            this.journal = journal;
        }

        @Override
        public boolean reserve(BusinessActionContext context, String order, Object details,
                Predicate<BusinessActionContext> body) {
            return journal.record(order, "try") && body.test(context);
        }

        @Override
        public boolean commit(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"),
                    "confirm " + context.getActionContext("value"));
        }

        @Override
        public boolean rollback(BusinessActionContext context) {
            return journal.record((String) context.getActionContext("order"), "cancel");
        }
    }
}
