package checkout.order;

import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.web.server.ResponseStatusException;

@Service
class CartService {

    private final CartRepository carts;
    private final ProductRepository products;
    private final CouponOffers offers;

    CartService(CartRepository carts, ProductRepository products, CouponOffers offers) {
        this.carts = carts;
        this.products = products;
        this.offers = offers;
    }

    /** Not transactional, because the cart is saved even if its coupon cannot be reserved. */
    public Cart create(String customer, Map<String, Integer> items) {
        long totalCents = items.entrySet().stream().mapToLong(item -> priceCents(item.getKey()) * item.getValue()).sum();
        Cart cart = new Cart(customer, items, totalCents);
        offers.applyBest(cart);
        return carts.save(cart);
    }

    private long priceCents(String sku) {
        return products.findById(sku)
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.BAD_REQUEST, "Unknown product " + sku))
                .getPriceCents();
    }
}
