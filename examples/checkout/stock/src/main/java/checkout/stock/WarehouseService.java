package checkout.stock;

import checkout.contracts.Warehouse;
import io.holdfast.api.RejectedException;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class WarehouseService implements Warehouse {

    private final StockItemRepository items;

    WarehouseService(StockItemRepository items) {
        this.items = items;
    }

    @Override
    public void take(String sku, int quantity) {
        StockItem item = items.findLockedBySku(sku)
                .orElseThrow(() -> new RejectedException("unknown-product", "No stock record for " + sku));
        item.reserve(quantity);
        item.sell(quantity);
    }

    @Override
    public void putBack(String sku, int quantity) {
        items.findLockedBySku(sku).orElseThrow().putBack(quantity);
    }
}
