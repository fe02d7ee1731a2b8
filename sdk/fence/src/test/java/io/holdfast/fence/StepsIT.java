package io.holdfast.fence;

import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Workflows on real databases. */
@ParameterizedClass
@EnumSource(value = Variant.class, names = {"POSTGRESQL_READ_COMMITTED", "POSTGRESQL_SERIALIZABLE",
        "MARIADB_REPEATABLE_READ", "CONNECTOR_J", "MYSQL_REPEATABLE_READ"})
class StepsIT extends StepsContract {
    private final Variant variant;

    StepsIT(Variant variant) {
        super(variant::open);
        this.variant = variant;
    }

    @Override
    void require() {
        variant.require();
    }
}
