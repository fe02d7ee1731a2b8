package checkout.stock;

import checkout.contracts.Stock;
import io.holdfast.api.RejectedException;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Holdfast records each call in the same database transaction, so these methods need no checks for duplicates. */
@Service
@Transactional
class StockService implements Stock {

    private final StockItemRepository items;

    StockService(StockItemRepository items) {
        this.items = items;
    }

    @Override
    public void reserve(String sku, int quantity) {
        items.findLockedBySku(sku)
                .orElseThrow(() -> new RejectedException("unknown-product", "No stock record for " + sku))
                .reserve(quantity);
    }

    @Override
    public void sell(String sku, int quantity) {
        items.findLockedBySku(sku).orElseThrow().sell(quantity);
    }

    @Override
    public void release(String sku, int quantity) {
        items.findLockedBySku(sku).orElseThrow().release(quantity);
    }
}
