package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import java.util.Map;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The test of docs/guides/testing.md: a participant that is a bean, with the fence and the transactions that Spring gives it. */
@HoldfastTest
@SpringJUnitConfig(classes = ParticipantRulesTest.Application.class, initializers = ParticipantRulesTest.WithoutBuild.class)
class ParticipantRulesTest {

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(HoldfastAutoConfiguration.class)
    static class Application {
        @Bean
        DataSource database() {
            JdbcDataSource database = new JdbcDataSource();
            database.setURL("jdbc:h2:mem:rules;DB_CLOSE_DELAY=-1");
            return database;
        }

        @Bean
        Warehouse warehouse(DataSource database) {
            return new Warehouse(database);
        }
    }

    /** The build has properties that begin with holdfast too. */
    static class WithoutBuild implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.getEnvironment().getPropertySources()
                    .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        }
    }

    @Test
    void everyOrderOfCallsIsRight(@Autowired Stock stock, @Autowired DataSource database,
            TestCoordinator coordinator) {
        JdbcTemplate db = new JdbcTemplate(database);

        coordinator.check(stock::reserve, "milk").watching(() -> db.queryForMap("select free, held from stock")).run();

        assertThat(db.queryForMap("select free, held from stock")).containsAllEntriesOf(Map.of("HELD", 0));
    }
}
