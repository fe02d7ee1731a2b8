package io.holdfast.spring.internal.settings;

import java.util.Objects;
import java.util.OptionalInt;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.jdbc.metadata.CompositeDataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/** The connection pools of the application, as far as Spring Boot knows their sizes. */
public final class ConnectionPools {

    /** One for a Try that waits for a lock, and one for the Confirm that releases it. */
    private static final int MIN_SLOTS = 2;

    private ConnectionPools() {
    }

    /** How many calls participants take at a time, so that callers get connections too; empty without a pool. */
    public static OptionalInt slots(ListableBeanFactory beans) {
        DataSourcePoolMetadataProvider sizes = new CompositeDataSourcePoolMetadataProvider(
                beans.getBeanProvider(DataSourcePoolMetadataProvider.class).stream().toList());
        return beans.getBeanProvider(javax.sql.DataSource.class).stream().map(sizes::getDataSourcePoolMetadata)
                .filter(Objects::nonNull).map(DataSourcePoolMetadata::getMax).filter(Objects::nonNull)
                .filter(size -> size > 0).mapToInt(size -> Math.max(Math.min(size, MIN_SLOTS), size / 2)).min();
    }
}
