package example.kafka;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.time.Duration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The Saga recipe. */
record SagaListener(Holdfast holdfast, Payment payment, KafkaTemplate<String, String> kafka) {
    @KafkaListener(topics = "orders")
    void onOrder(String id) {
        String gid = "order-" + id;
        Outcome<Void> outcome = holdfast.saga().gid(gid).then(payment::pay, id)
                .deadline(Duration.ofDays(30)).waitUpTo(Duration.ofSeconds(1)).run();
        if (outcome instanceof Outcome.Cancelled && holdfast.status(gid) instanceof Outcome.Cancelled) {
            throw new OrderRejectedException(id);
        }
        outcome.get(); // throws unless confirmed, so the record is retried
        kafka.send("orders-placed", id, id).join();
    }
}
