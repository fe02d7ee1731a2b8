package io.holdfast.runtime.trace;

import io.holdfast.runtime.process.Version;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the OpenTelemetry SDK from the {@code OTEL_*} variables, for traces only. */
final class SdkConfiguration {

    private static final int DEFAULT_QUEUE_SIZE = 2_048;
    private static final AttributeKey<String> SERVICE_NAME = AttributeKey.stringKey("service.name");
    private static final Map<String, String> FIXED = Map.of("otel.metrics.exporter", "none", "otel.logs.exporter",
            "none", "otel.propagators", "none");
    private static final Predicate<String> IS_ENUM = Pattern.compile("OTEL_.*_(SAMPLER|EXPORTER|PROTOCOL|COMPRESSION)")
            .asMatchPredicate();

    private SdkConfiguration() {
    }

    /** Returns null if the variables disable the SDK or its exporter. */
    static @Nullable SdkTracerProvider load(Map<String, String> environment, SpanCounters counters) {
        ExportAccounting accounting = new ExportAccounting(counters);
        AtomicBoolean exports = new AtomicBoolean();
        SdkTracerProvider provider = AutoConfiguredOpenTelemetrySdk.builder().disableShutdownHook()
                .addPropertiesCustomizer(config -> properties(environment))
                .addPropertiesCustomizer(CollectorAccess::properties)
                .addResourceCustomizer((resource, config) -> withDefaults(resource))
                .addSamplerCustomizer((sampler, config) -> new LinkSampler(new RequestIdSampler(sampler)))
                .addTracerProviderCustomizer((builder, config) -> builder.setIdGenerator(new RootIds()))
                .addSpanExporterCustomizer((exporter, config) -> {
                    exports.set(true);
                    return accounting.counting(exporter);
                })
                .addSpanProcessorCustomizer((processor, config) -> accounting.limiting(processor,
                        config.getInt("otel.bsp.max.queue.size", DEFAULT_QUEUE_SIZE)))
                .build().getOpenTelemetrySdk().getSdkTracerProvider();
        return exports.get() ? provider : null;
    }

    /** Adds two rules of the specification that the SDK lacks: an empty variable is unset, and the names of choices ignore case. */
    @SuppressWarnings("NullAway") // null unsets what the SDK has read from the process
    private static Map<String, String> properties(Map<String, String> environment) {
        Map<String, String> properties = new HashMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith("OTEL_")) {
                properties.put(name.toLowerCase(Locale.ROOT).replace('_', '.'),
                        value.isBlank() ? null : IS_ENUM.test(name) ? value.toLowerCase(Locale.ROOT) : value);
            }
        });
        properties.putAll(FIXED);
        return properties;
    }

    private static Resource withDefaults(Resource configured) {
        Resource resource = Resource.builder().put("service.version", Version.CURRENT).build().merge(configured);
        return Objects.equals(resource.getAttribute(SERVICE_NAME), Resource.getDefault().getAttribute(SERVICE_NAME))
                ? resource.toBuilder().put(SERVICE_NAME, "holdfast").build()
                : resource;
    }
}
