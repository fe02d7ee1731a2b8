package driver;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.apache.seata.saga.rm.api.CompensationBusinessAction;
import org.apache.seata.saga.rm.api.SagaTransactional;

/** A Saga action with the fence of the example. It takes 60 from an account. */
@SagaTransactional
public interface Debit extends Action {

    @Override
    @CompensationBusinessAction(name = "debit", compensationMethod = "compensate")
    void run(@BusinessActionContextParameter(paramName = "account") String account);

    boolean compensate(BusinessActionContext context);

    class Bean implements Debit {

        private static final int AMOUNT = 60;

        public Bean(Journal unused) {
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "account") String account) {
            if (!FencedSagas.ACCOUNTS.debit(sagaId(BusinessActionContextUtil.getContext()), "debit", account, AMOUNT)) {
                throw new IllegalStateException("the balance is too low");
            }
        }

        @Override
        public boolean compensate(BusinessActionContext context) {
            return FencedSagas.ACCOUNTS.refund(sagaId(context), "debit", (String) context.getActionContext("account"),
                    AMOUNT);
        }

        private static String sagaId(BusinessActionContext context) {
            return context.getXid() + "/" + context.getBranchId();
        }
    }
}
