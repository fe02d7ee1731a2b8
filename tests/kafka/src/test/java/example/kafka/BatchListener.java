package example.kafka;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchListenerFailedException;

/** The TCC recipe for batches. */
final class BatchListener {
    private final OrderListener orders;

    BatchListener(JdbcTemplate db, Checkout checkout, KafkaTemplate<String, String> kafka) {
        this.orders = new OrderListener(db, checkout, kafka);
    }

    @KafkaListener(topics = "orders", batch = "true")
    void onOrders(List<ConsumerRecord<String, String>> records) {
        for (ConsumerRecord<String, String> record : records) {
            try {
                orders.onOrder(record.value());
            } catch (RuntimeException e) {
                throw new BatchListenerFailedException("order failed", e, record);
            }
        }
    }
}
