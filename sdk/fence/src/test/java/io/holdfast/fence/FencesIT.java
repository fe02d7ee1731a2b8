package io.holdfast.fence;

import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The fences on real databases. */
@ParameterizedClass
@EnumSource(value = Variant.class, names = {"POSTGRESQL_READ_COMMITTED", "POSTGRESQL_SERIALIZABLE",
        "MARIADB_REPEATABLE_READ", "CONNECTOR_J", "MYSQL_REPEATABLE_READ"})
class FencesIT extends FenceContract {
    private final Variant variant;

    FencesIT(Variant variant) {
        super(variant::open);
        this.variant = variant;
    }

    @Override
    void require() {
        variant.require();
    }
}
