package io.holdfast.seata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceIdsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"root:s3@cr/et@tcp(db:3306)/shop|***@tcp(db:3306)/shop",
            "root:s3cret@/shop|***@/shop", "postgres://app:s3cret@db/shop|postgres://***@db/shop",
            "jdbc:oracle:thin:app/s3cret@db:1521/x|jdbc:oracle:thin:***@db:1521/x",
            "jdbc:postgresql://db:5432/acme@eu|jdbc:postgresql://db:5432/acme@eu",
            "jdbc:mysql://app:s3cret@db/acme@eu|jdbc:mysql://***@db/acme@eu",
            "jdbc:oracle:thin:@db:1521/x|jdbc:oracle:thin:@db:1521/x",
            "jdbc:sqlserver://db;password=s3cret;a=b|jdbc:sqlserver://db;password=***;a=b", "pay@bank|pay@bank"})
    void credentialsAreRemoved(String id, String stored) {
        assertThat(ResourceIds.withoutCredentials(id)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({"app:s3c, true", "app:s3/c, true", "app:s3cret@proxy(db)/shop, true",
            "app:s3cret@tcp(db:3306)/shop, false",
            "tcp(db:3306)/shop, false", "app:s3cret@unix(/run/db)/shop, false", "jdbc:h2:mem:shop, false"})
    void aNameThatWasCutWithinItsPasswordIsRecognized(String id, boolean isExposed) {
        assertThat(ResourceIds.mayExposePassword(ResourceIds.withoutCredentials(id))).isEqualTo(isExposed);
    }

    @ParameterizedTest
    @CsvSource({"jdbc:mysql://DB/shop, db:3306/shop", "jdbc:mariadb://db:3306/shop, db:3306/shop",
            "***@tcp(db)/shop, db:3306/shop", "jdbc:mysql://localhost:3307/shop, 127.0.0.1:3307/shop",
            "jdbc:postgresql://db/shop?currentSchema=public, db:5432/shop",
            "jdbc:postgresql://db/shop?currentSchema=acme, db:5432/shop/acme"})
    void driversShareTheNameOfADatabase(String id, String name) {
        assertThat(ResourceIds.database(id)).isEqualTo(name);
    }
}
