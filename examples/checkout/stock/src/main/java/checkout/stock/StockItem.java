package checkout.stock;

import io.holdfast.api.RejectedException;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class StockItem {

    @Id
    private String sku;
    private int available;
    private int reserved;
    private int sold;

    protected StockItem() {}

    void reserve(int quantity) {
        if (quantity > available) {
            throw new RejectedException("sold-out", "Only " + available + " of " + sku + " in stock");
        }
        available -= quantity;
        reserved += quantity;
    }

    void sell(int quantity) {
        reserved -= quantity;
        sold += quantity;
    }

    void release(int quantity) {
        reserved -= quantity;
        available += quantity;
    }

    void putBack(int quantity) {
        sold -= quantity;
        available += quantity;
    }

    public int getAvailable() {
        return available;
    }

    public int getReserved() {
        return reserved;
    }

    public int getSold() {
        return sold;
    }
}
