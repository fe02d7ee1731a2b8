package checkout.order;

import checkout.contracts.Payments;
import checkout.contracts.Stock;
import io.holdfast.api.GlobalTransaction;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {

    private final PurchaseOrderRepository orders;
    private final Stock stock;
    private final Payments payments;

    OrderService(PurchaseOrderRepository orders, Stock stock, Payments payments) {
        this.orders = orders;
        this.stock = stock;
        this.payments = payments;
    }

    /** The database commit confirms the reservations. A rollback, or a crash before the commit, releases them. */
    @GlobalTransaction
    @Transactional
    public PurchaseOrder place(Cart cart) {
        PurchaseOrder order = orders.save(new PurchaseOrder(cart));
        cart.getItems().forEach((sku, quantity) -> stock.reserve(new Stock.Line(sku, quantity)));
        payments.authorize(order.getId(), cart.getCustomer(), order.getTotalCents());
        return order;
    }
}
