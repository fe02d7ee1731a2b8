package io.holdfast.agent.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://db:5432/acme@eu?password=s3cret | jdbc:postgresql://db:5432/
            jdbc:postgresql:shop                              | jdbc:postgresql:///
            jdbc:mariadb:sequential://a,b/shop                | jdbc:mysql://a,b/
            jdbc:mysql://app:s3cret@db?user=a@b               | jdbc:mysql://db/
            jdbc:mysql://(host=db,password=s3cret)/shop       | jdbc:mysql:///
            """)
    void serverHasNoCredentials(String url, String server) {
        assertThat(Database.serverOf(url)).isEqualTo(server);
    }
}
