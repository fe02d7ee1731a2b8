package io.holdfast.tenantrows;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.TenantId;
import org.jspecify.annotations.Nullable;

/** A row with a tenant column. */
@Entity
public class TenantRow {
    @Id
    long id = 1;
    @TenantId
    @Nullable
    String tenant;
}
