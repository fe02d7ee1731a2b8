package checkout.order;

import checkout.contracts.Warehouse;
import io.holdfast.client.Holdfast;
import io.holdfast.client.OnOutcome;
import io.holdfast.client.OutcomeEvent;
import java.util.UUID;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class InvoiceService {

    private final InvoiceRepository invoices;
    private final Warehouse warehouse;
    private final Billing billing;
    private final Holdfast holdfast;

    InvoiceService(InvoiceRepository invoices, Warehouse warehouse, Billing billing, Holdfast holdfast) {
        this.invoices = invoices;
        this.warehouse = warehouse;
        this.billing = billing;
        this.holdfast = holdfast;
    }

    /** The Saga starts if and only if the invoice is saved. */
    @Transactional
    public Invoice place(String sku, int quantity) {
        Invoice invoice = invoices.save(new Invoice());
        UUID id = invoice.getId();
        holdfast.saga().gid("invoice-" + id).then(warehouse::take, sku, quantity).then(billing::collect, id)
                .onOutcome("invoices", id.toString()).start();
        return invoice;
    }

    /** A repeated payment is ignored. A late one is rejected with {@code too_late}, and must be refunded. */
    public void paid(UUID id, String paymentId) {
        holdfast.signal("invoice-" + id, "payment", paymentId, paymentId);
    }

    @OnOutcome("invoices")
    @Transactional
    public void ended(OutcomeEvent event) {
        Invoice invoice = invoices.findById(UUID.fromString(event.key())).orElseThrow();
        if (event.isConfirmed()) {
            invoice.pay();
        } else {
            invoice.release(event.code());
        }
    }
}
