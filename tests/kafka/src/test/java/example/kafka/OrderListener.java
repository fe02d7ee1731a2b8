package example.kafka;

import io.holdfast.api.RejectedException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The TCC recipe. */
record OrderListener(JdbcTemplate db, Checkout checkout, KafkaTemplate<String, String> kafka) {
    @KafkaListener(topics = "orders")
    void onOrder(String id) {
        if (db.queryForList("select id from orders where id = ?", id).isEmpty()) {
            try {
                checkout.place(id);
            } catch (RejectedException e) {
                db.update("insert into orders values (?, 'rejected')", id);
            }
        }
        if ("rejected".equals(db.queryForObject("select state from orders where id = ?", String.class, id))) {
            throw new OrderRejectedException(id);
        }
        kafka.send("orders-placed", id, id).join();
    }
}
