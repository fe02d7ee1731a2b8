package driver;

import java.util.function.BooleanSupplier;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.apache.seata.saga.rm.api.CompensationBusinessAction;
import org.apache.seata.saga.rm.api.SagaTransactional;

/** A Saga action with the fence of the example. It takes 60 from an account, which {@code @} and a mistake can follow. */
@SagaTransactional
public interface Debit extends Action {

    @Override
    @CompensationBusinessAction(name = "debit", compensationMethod = "compensate")
    void run(@BusinessActionContextParameter(paramName = "account") String account);

    boolean compensate(BusinessActionContext context);

    class Bean implements Debit {

        private static final int AMOUNT = 60;
        /** Leaves the fence to a called service. */
        private static final String REMOTE = "@remote";

        public Bean(Journal unused) {
        }

        @Override
        public void run(@BusinessActionContextParameter(paramName = "account") String account) {
            String sagaId = sagaId(BusinessActionContextUtil.getContext());
            String[] parts = account.split("@", -1);
            if (account.endsWith("@dubbo" + REMOTE)) {
                callOverDubbo(() -> FencedSagas.ACCOUNTS.debit(sagaId, "debit", parts[0], AMOUNT));
            } else if (account.endsWith(REMOTE)) {
                SagaServices.post("/debit", () -> FencedSagas.ACCOUNTS.debit(sagaId, "debit", parts[0], AMOUNT));
            } else if (!(parts.length == 1
                    ? FencedSagas.ACCOUNTS.debit(sagaId, "debit", account, AMOUNT)
                    : FencedSagas.debitWrongly(parts[1], sagaId, "debit", parts[0], AMOUNT))) {
                throw new IllegalStateException("the balance is too low");
            }
        }

        @Override
        public boolean compensate(BusinessActionContext context) {
            String account = (String) context.getActionContext("account");
            BooleanSupplier refund = () -> FencedSagas.ACCOUNTS.refund(sagaId(context), "debit",
                    account.split("@", -1)[0], AMOUNT);
            if (account.endsWith("@noRefund" + REMOTE)) {
                return true;
            }
            if (account.endsWith("@dubbo" + REMOTE)) {
                return callOverDubbo(refund);
            }
            return account.endsWith(REMOTE)
                    ? SagaServices.post(account.contains("@unchecked") ? "/unchecked" : "/refund", refund::getAsBoolean)
                    : refund.getAsBoolean();
        }

        private static boolean callOverDubbo(BooleanSupplier work) {
            try {
                return SagaServices.call("dubbo", work::getAsBoolean);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        private static String sagaId(BusinessActionContext context) {
            return context.getXid() + "/" + context.getBranchId();
        }
    }
}
