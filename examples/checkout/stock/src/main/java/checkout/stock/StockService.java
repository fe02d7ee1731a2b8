package checkout.stock;

import checkout.contracts.Stock;
import io.holdfast.api.RejectedException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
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
    public void reserve(Line line) {
        items.findLockedBySku(line.sku())
                .orElseThrow(() -> new RejectedException("unknown-product", "No stock record for " + line.sku()))
                .reserve(line.quantity());
    }

    @Override
    public void sell(List<Line> lines) {
        forEachItem(lines, StockItem::sell);
    }

    @Override
    public void release(List<Line> lines) {
        forEachItem(lines, StockItem::release);
    }

    /** Locks each item once, in the order of the SKUs, so that concurrent batches cannot deadlock. */
    private void forEachItem(List<Line> lines, ObjIntConsumer<StockItem> change) {
        SortedMap<String, Integer> quantities = new TreeMap<>();
        lines.forEach(line -> quantities.merge(line.sku(), line.quantity(), Integer::sum));
        quantities.forEach((sku, quantity) -> change.accept(items.findLockedBySku(sku).orElseThrow(), quantity));
    }
}
