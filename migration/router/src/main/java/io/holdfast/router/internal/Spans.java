package io.holdfast.router.internal;

import io.holdfast.api.Mode;
import java.util.concurrent.Callable;

/** Puts a span around a flow, where the application has OpenTelemetry. */
public final class Spans {

    private static final boolean HAS_OPEN_TELEMETRY = isPresent("io.opentelemetry.api.GlobalOpenTelemetry");

    private Spans() {
    }

    private static boolean isPresent(String type) {
        try {
            Class.forName(type, false, Spans.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    public static <T> T around(Mode mode, String gid, Callable<T> flow) throws Exception {
        return HAS_OPEN_TELEMETRY ? OpenTelemetrySpans.around(mode, gid, flow) : flow.call();
    }
}
