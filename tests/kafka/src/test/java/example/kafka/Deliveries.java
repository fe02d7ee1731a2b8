package example.kafka;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Counts how often the listeners' consumers receive each order. Kafka instantiates it. */
public final class Deliveries extends StringDeserializer {
    private static final Map<String, Integer> COUNTS = new ConcurrentHashMap<>();

    static int of(String order) {
        return COUNTS.getOrDefault(order, 0);
    }

    @Override
    public String deserialize(String topic, Headers headers, ByteBuffer data) {
        String order = super.deserialize(topic, headers, data);
        COUNTS.merge(order, 1, Integer::sum);
        return order;
    }
}
