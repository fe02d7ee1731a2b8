package example.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** A KRaft broker with the topics of the guide, each with one partition. */
final class Broker implements AutoCloseable {
    static final String GROUP = "shop";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final EmbeddedKafkaKraftBroker kafka = new EmbeddedKafkaKraftBroker(1, 1, "orders", "orders-placed",
            "orders-dlt");
    private final Admin admin;
    private long endOffset;

    Broker() {
        kafka.brokerProperties(
                Map.of("transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1",
                        "transaction.state.log.num.partitions", "1", "offsets.topic.num.partitions", "1",
                        "log.cleaner.enable", "false"));
        kafka.setAdminTimeout(120);
        kafka.afterPropertiesSet();
        admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address()));
    }

    String address() {
        return kafka.getBrokersAsString();
    }

    /** Sends the orders as one batch. */
    void send(String... orders) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address(), "linger.ms", 10_000),
                new StringSerializer(), new StringSerializer())) {
            var sent = Stream.of(orders).map(id -> producer.send(new ProducerRecord<>(ORDERS.topic(), id, id)))
                    .toList();
            producer.flush();
            endOffset = sent.getLast().get().offset() + 1;
        }
    }

    /** Whether the listeners have committed the offsets of all orders. */
    boolean isConsumed() throws Exception {
        OffsetAndMetadata committed = admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get()
                .get(ORDERS);
        return committed != null && committed.offset() == endOffset;
    }

    /** Forgets that the last orders were consumed, as a crash before the offset commit does. The listeners must be stopped. */
    void rewind(int orders) throws Exception {
        admin.alterConsumerGroupOffsets(GROUP, Map.of(ORDERS, new OffsetAndMetadata(endOffset - orders))).all().get();
    }

    /** All committed values of a topic. */
    List<String> read(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", address(), "isolation.level",
                        "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
            List<String> values = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    @Override
    public void close() {
        admin.close();
        kafka.destroy();
    }
}
