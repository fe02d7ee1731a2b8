package checkout.payment;

import checkout.contracts.Payments;
import io.holdfast.api.RejectedException;
import java.util.UUID;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class PaymentService implements Payments {

    private final AccountRepository accounts;
    private final PaymentRepository payments;

    PaymentService(AccountRepository accounts, PaymentRepository payments) {
        this.accounts = accounts;
        this.payments = payments;
    }

    @Override
    public void authorize(UUID orderId, String customer, long cents) {
        accounts.findLockedByCustomer(customer)
                .orElseThrow(() -> new RejectedException("unknown-customer", "No account for " + customer))
                .reserve(cents);
    }

    @Override
    public void capture(UUID orderId, String customer, long cents) {
        accounts.findLockedByCustomer(customer).orElseThrow().capture(cents);
        payments.save(new Payment(orderId, customer, cents));
    }

    @Override
    public void release(UUID orderId, String customer, long cents) {
        accounts.findLockedByCustomer(customer).orElseThrow().release(cents);
    }
}
