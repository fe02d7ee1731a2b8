package example.kafka;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** The error handling of a container without Kafka transactions. */
class ErrorHandling {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorHandling.class);

    @Bean
    DefaultErrorHandler errorHandler(KafkaTemplate<?, ?> kafka) {
        var handler = new DefaultErrorHandler(new DeadLetterPublishingRecoverer(kafka),
                new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
        handler.setClassifications(Map.of(OrderRejectedException.class, false), true);
        handler.setRetryListeners((record, e, attempt) -> LOG.warn("Order {} failed", record.key(), e));
        return handler;
    }
}
