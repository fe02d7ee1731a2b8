package io.holdfast.spring.converters;

import jakarta.persistence.AttributeConverter;

/** A test scans this package. */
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
