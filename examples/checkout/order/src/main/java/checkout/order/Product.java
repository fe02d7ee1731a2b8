package checkout.order;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Product {

    @Id
    private String sku;
    private long priceCents;

    protected Product() {}

    public long getPriceCents() {
        return priceCents;
    }
}
