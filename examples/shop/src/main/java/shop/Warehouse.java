package shop;
import io.holdfast.api.RejectedException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

@Component
record Warehouse(JdbcTemplate db) implements Stock {
    public void reserve(String item) {
        if (db.update("update stock set free = free - 1, held = held + 1 where item = ? and free > 0", item) == 0)
            throw new RejectedException(item + " is sold out");
    }
    public void sell(String item) {
        db.update("update stock set held = held - 1 where item = ?", item);
    }
    public void release(String item) {
        db.update("update stock set held = held - 1, free = free + 1 where item = ?", item);
    }
}
