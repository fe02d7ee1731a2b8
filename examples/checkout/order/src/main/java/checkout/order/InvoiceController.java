package checkout.order;

import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class InvoiceController {

    record InvoiceRequest(@NotBlank @Size(max = 40) String sku, @Positive @Max(1000) int quantity) {}

    record Webhook(@NotBlank @Size(max = 100) String paymentId) {}

    private final InvoiceService service;
    private final InvoiceRepository invoices;

    InvoiceController(InvoiceService service, InvoiceRepository invoices) {
        this.service = service;
        this.invoices = invoices;
    }

    @PostMapping("/invoices")
    @ResponseStatus(HttpStatus.CREATED)
    Invoice place(@Valid @RequestBody InvoiceRequest request) {
        return service.place(request.sku(), request.quantity());
    }

    @GetMapping("/invoices/{id}")
    Invoice find(@PathVariable UUID id) {
        return invoices.findById(id)
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "Unknown invoice " + id));
    }

    /** The payment provider calls this. */
    @PostMapping("/invoices/{id}/payments")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void paid(@PathVariable UUID id, @Valid @RequestBody Webhook webhook) {
        service.paid(find(id).getId(), webhook.paymentId());
    }
}
