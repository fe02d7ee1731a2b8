package shop.front;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.RejectedException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import shop.Order;
import shop.Stock;

@RestController
public class Orders {
    private final Stock stock;
    Orders(Stock stock) {
        this.stock = stock;
    }

    @GlobalTransaction
    @PostMapping("/orders/{item}")
    public String order(@PathVariable String item, @RequestParam(defaultValue = "1") int pieces) {
        stock.reserve(new Order(item, pieces));
        return "ordered " + pieces + " " + item + "\n";
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.CONFLICT)
    public String rejected(RejectedException no) {
        return no.getMessage() + "\n";
    }
}
