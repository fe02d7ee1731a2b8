package io.holdfast.server.trace;

import io.holdfast.server.process.Version;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Builds the OpenTelemetry SDK from the {@code OTEL_*} variables, for traces only. */
final class SdkConfiguration {

    private static final String PROTOCOL = "http/protobuf";
    private static final int DEFAULT_QUEUE_SIZE = 2_048;
    private static final AttributeKey<String> SERVICE_NAME = AttributeKey.stringKey("service.name");
    private static final Map<String, String> FIXED = Map.of("otel.metrics.exporter", "none", "otel.logs.exporter",
            "none", "otel.propagators", "none");

    private SdkConfiguration() {
    }

    static SdkTracerProvider load(Map<String, String> environment, SpanCounters counters) {
        Map<String, String> properties = new HashMap<>(Map.of("otel.exporter.otlp.protocol", PROTOCOL));
        environment.forEach((name, value) -> {
            if (name.startsWith("OTEL_") && !value.isBlank()) {
                properties.put(name.toLowerCase(Locale.ROOT).replace('_', '.'), value);
            }
        });
        properties.putAll(FIXED);
        String protocol = properties.getOrDefault("otel.exporter.otlp.traces.protocol",
                properties.get("otel.exporter.otlp.protocol"));
        if (!PROTOCOL.equals(protocol)) {
            throw new IllegalArgumentException("the OTLP protocol is " + protocol + "; allowed: " + PROTOCOL);
        }
        ExportAccounting accounting = new ExportAccounting(counters);
        return AutoConfiguredOpenTelemetrySdk.builder().disableShutdownHook()
                .addPropertiesCustomizer(config -> properties)
                .addResourceCustomizer((resource, config) -> withDefaults(resource))
                .addSamplerCustomizer((sampler, config) -> new LinkSampler(sampler))
                .addTracerProviderCustomizer((provider, config) -> provider.setIdGenerator(new RootIds()))
                .addSpanExporterCustomizer((exporter, config) -> accounting.counting(exporter))
                .addSpanProcessorCustomizer((processor, config) -> accounting.limiting(processor,
                        config.getInt("otel.bsp.max.queue.size", DEFAULT_QUEUE_SIZE)))
                .build().getOpenTelemetrySdk().getSdkTracerProvider();
    }

    private static Resource withDefaults(Resource configured) {
        Resource resource = Resource.builder().put("service.version", Version.CURRENT).build().merge(configured);
        return Objects.equals(resource.getAttribute(SERVICE_NAME), Resource.getDefault().getAttribute(SERVICE_NAME))
                ? resource.toBuilder().put(SERVICE_NAME, "holdfast").build()
                : resource;
    }
}
