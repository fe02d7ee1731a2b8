package io.holdfast.spring.internal.transaction;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The bean that knows which database transactions can decide a message. */
public interface MarkerDatabase {

    /** Null unless the application has a commit check. */
    @Nullable
    DataSource databaseOfMarkers();
}
