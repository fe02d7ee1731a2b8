package checkout.stock;

import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
class StockController {

    private final StockItemRepository items;

    StockController(StockItemRepository items) {
        this.items = items;
    }

    @GetMapping("/stock/{sku}")
    ResponseEntity<StockItem> find(@PathVariable String sku) {
        return ResponseEntity.of(items.findById(sku));
    }
}
