package io.holdfast.runtime.process;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Writes warnings that libraries send to Java's own logging as lines of our log. Java loads this class when the first library asks for a
 * logger, so it costs nothing otherwise.
 */
public final class JavaLogging {

    /** Called by Java. */
    public JavaLogging() throws IOException {
        String settings = "handlers=" + ToOurLog.class.getName() + "\n.level=WARNING\n";
        LogManager.getLogManager()
                .readConfiguration(new ByteArrayInputStream(settings.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Call it before the first message. An existing configuration is left unchanged. */
    static void bringToOurLog() {
        if (System.getProperty("java.util.logging.config.file") == null
                && System.getProperty("java.util.logging.config.class") == null) {
            System.setProperty("java.util.logging.config.class", JavaLogging.class.getName());
        }
    }

    /** Forwards the records. */
    public static final class ToOurLog extends Handler {

        /** Called by Java. */
        public ToOurLog() {
        }

        @Override
        public void publish(@Nullable LogRecord record) {
            if (record != null) {
                var log = LoggerFactory.getLogger(String.valueOf(record.getLoggerName()));
                LoggingEventBuilder line = record.getLevel().intValue() >= Level.SEVERE.intValue()
                        ? log.atError()
                        : log.atWarn();
                line.setCause(record.getThrown()).log(String.valueOf(record.getMessage()));
            }
        }

        @Override
        public void flush() {
        }

        @Override
        public void close() {
        }
    }
}
