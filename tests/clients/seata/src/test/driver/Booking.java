package driver;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.saga.rm.api.CompensationBusinessAction;
import org.apache.seata.saga.rm.api.SagaTransactional;

/** An action with a compensation. Its argument is the order and the item, separated by a space. */
@SagaTransactional
public interface Booking extends Action {

    @Override
    @CompensationBusinessAction(name = "booking", compensationMethod = "compensate")
    void run(@BusinessActionContextParameter(paramName = "booking") String booking);

    boolean compensate(BusinessActionContext context);

    class Bean implements Booking {

        private final Journal journal;

        public Bean(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "booking") String booking) {
            record("book ", booking);
        }

        @Override
        public boolean compensate(BusinessActionContext context) {
            return record("release ", (String) context.getActionContext("booking"));
        }

        private boolean record(String verb, String booking) {
            String[] parts = booking.split(" ");
            return journal.record(parts[0], verb + parts[1]);
        }
    }
}
