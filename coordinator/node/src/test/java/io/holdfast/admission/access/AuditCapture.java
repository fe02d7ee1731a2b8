package io.holdfast.admission.access;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Collects the fields of audit lines. */
final class AuditCapture extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    final List<Map<String, String>> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("audit");
    private final Level previous = logger.getLevel();

    AuditCapture() {
        start();
        logger.setLevel(Level.INFO);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getKeyValuePairs().stream()
                .collect(Collectors.toMap(pair -> pair.key, pair -> String.valueOf(pair.value))));
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setLevel(previous);
    }
}
