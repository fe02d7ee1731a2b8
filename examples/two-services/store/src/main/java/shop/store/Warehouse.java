package shop.store;

import io.holdfast.api.RejectedException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import shop.Order;
import shop.Stock;

@Component
record Warehouse(JdbcTemplate db) implements Stock {
    public void reserve(Order order) {
        if (db.update("update stock set free = free - ?, held = held + ? where item = ? and free >= ?",
                order.pieces(), order.pieces(), order.item(), order.pieces()) == 0)
            throw new RejectedException("sold-out", "there are not " + order.pieces() + " " + order.item());
    }
    public void sell(Order order) {
        db.update("update stock set held = held - ? where item = ?", order.pieces(), order.item());
    }
    public void release(Order order) {
        db.update("update stock set held = held - ?, free = free + ? where item = ?",
                order.pieces(), order.pieces(), order.item());
    }
}
