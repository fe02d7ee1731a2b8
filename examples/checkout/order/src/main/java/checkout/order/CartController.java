package checkout.order;

import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.util.Map;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
class CartController {

    record CartRequest(
            @NotBlank @Size(max = 40) String customer,
            @NotEmpty @Size(max = 20) Map<@Size(max = 40) String, @NotNull @Positive @Max(1000) Integer> items) {}

    record CartResponse(UUID id, String coupon, long totalCents) {}

    private final CartService carts;
    private final CheckoutService checkout;

    CartController(CartService carts, CheckoutService checkout) {
        this.carts = carts;
        this.checkout = checkout;
    }

    @PostMapping("/carts")
    @ResponseStatus(HttpStatus.CREATED)
    CartResponse create(@Valid @RequestBody CartRequest request) {
        Cart cart = carts.create(request.customer(), request.items());
        return new CartResponse(cart.getId(), cart.getCouponCode(), cart.getTotalCents());
    }

    @PostMapping("/carts/{id}/checkout")
    PurchaseOrder checkOut(@PathVariable UUID id) {
        return checkout.checkOut(id);
    }
}
