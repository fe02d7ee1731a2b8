package checkout.order;

import io.holdfast.client.Holdfast;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.server.ResponseStatusException;

@Service
class CheckoutService {

    private final CartRepository carts;
    private final PurchaseOrderRepository orders;
    private final OrderService orderService;
    private final Holdfast holdfast;

    CheckoutService(CartRepository carts, PurchaseOrderRepository orders, OrderService orderService, Holdfast holdfast) {
        this.carts = carts;
        this.orders = orders;
        this.orderService = orderService;
        this.holdfast = holdfast;
    }

    /** Idempotent: the lock serializes requests for one cart, and a retry returns the existing order. */
    @Transactional
    public PurchaseOrder checkOut(UUID cartId) {
        Cart cart = carts.findLockedById(cartId)
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "Unknown cart " + cartId));
        return orders.findByCartId(cartId).orElseGet(() -> place(cart));
    }

    private PurchaseOrder place(Cart cart) {
        if (cart.getGid() == null) {
            return orderService.place(cart);
        }
        // The order joins the transaction that already reserves the coupon.
        return holdfast.resume(cart.getGid()).call(() -> orderService.place(cart)).get();
    }
}
