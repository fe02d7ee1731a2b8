package io.holdfast.spring.converters;

import jakarta.persistence.AttributeConverter;

/** Alone in its package, which a test scans. */
public final class SitePrefix implements AttributeConverter<String, String> {

    public static final ThreadLocal<String> SITE = new ThreadLocal<>();

    @Override
    public String convertToDatabaseColumn(String value) {
        return SITE.get() + ":" + value;
    }

    @Override
    public String convertToEntityAttribute(String stored) {
        return stored.substring(stored.indexOf(':') + 1);
    }
}
