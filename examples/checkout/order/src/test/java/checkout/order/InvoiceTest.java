package checkout.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.RejectedException;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@HoldfastTest(strict = true)
class InvoiceTest {

    @Autowired InvoiceService service;
    @Autowired InvoiceRepository invoices;

    @Test
    void paymentInTimeIsAccepted(TestCoordinator coordinator) {
        UUID id = service.place("tea", 2).getId();
        coordinator.advance(Duration.ofMinutes(14));

        service.paid(id, "payment-1");
        coordinator.settle();
        service.paid(id, "payment-1");

        assertThat(invoices.findById(id).orElseThrow().getStatus()).isEqualTo(Invoice.Status.PAID);
    }

    @Test
    void latePaymentIsRejected(TestCoordinator coordinator) {
        UUID id = service.place("tea", 2).getId();

        coordinator.advance(Duration.ofMinutes(16));

        assertThat(invoices.findById(id).orElseThrow())
                .returns(Invoice.Status.RELEASED, Invoice::getStatus).returns("unpaid", Invoice::getReason);
        assertThatThrownBy(() -> service.paid(id, "payment-2")).isInstanceOf(RejectedException.class);
    }
}
