package checkout.order;

import static io.holdfast.client.Workflow.await;
import static io.holdfast.client.Workflow.step;

import io.holdfast.api.RejectedException;
import java.time.Duration;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;

/** A workflow, because {@code application.properties} gives its branch the fence {@code steps}. */
@Service
class BillingWorkflow implements Billing {

    private static final Logger log = LoggerFactory.getLogger(BillingWorkflow.class);

    private final Duration paymentTime;

    BillingWorkflow(@Value("${checkout.payment-time}") Duration paymentTime) {
        this.paymentTime = paymentTime;
    }

    @Override
    public void collect(UUID invoiceId) {
        String paymentId = await("payment", String.class, paymentTime)
                .orElseThrow(() -> new RejectedException("unpaid", "No payment has arrived"));
        step("accept", () -> log.info("Accepted payment {} for invoice {}", paymentId, invoiceId),
                () -> log.info("Payment {} must be refunded", paymentId));
    }

    @Override
    public void abandon(UUID invoiceId) {
        // The step has an undo.
    }
}
