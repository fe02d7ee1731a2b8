package example.kafka;

import java.util.Map;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.util.backoff.FixedBackOff;

/** The beans of an application that sets a transaction id prefix. */
class KafkaTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaTransactions.class);

    @Bean
    @Primary
    JdbcTransactionManager transactionManager(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    DefaultAfterRollbackProcessor<Object, Object> afterRollback(KafkaTemplate<?, ?> kafka) {
        var processor = new DefaultAfterRollbackProcessor<>(new DeadLetterPublishingRecoverer(kafka),
                new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS), kafka, true);
        processor.setClassifications(Map.of(OrderRejectedException.class, false), true);
        processor.setRetryListeners((record, e, attempt) -> LOG.warn("Order {} failed", record.key(), e));
        return processor;
    }
}
