package shop

import io.holdfast.spring.HoldfastAutoConfiguration
import io.holdfast.spring.JoiningAutoConfiguration
import org.assertj.core.api.Assertions.assertThat
import org.h2.jdbcx.JdbcDataSource
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.MethodSource
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME
import java.util.UUID
import javax.sql.DataSource

/** The start-up checks, on class files of the Kotlin compiler. */
class KotlinProgramsTest {
    private fun application(bean: Class<*>) =
        ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(HoldfastAutoConfiguration::class.java, JoiningAutoConfiguration::class.java),
            ).withInitializer { it.environment.propertySources.remove(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME) }
            .withPropertyValues("holdfast.server=test")
            .withBean(DataSource::class.java, {
                JdbcDataSource().apply { setURL("jdbc:h2:mem:${UUID.randomUUID()};DB_CLOSE_DELAY=-1") }
            })
            .withUserConfiguration(bean)

    @ParameterizedTest
    @MethodSource("refused")
    fun anEffectOutsideTheTransactionIsRefused(bean: Class<*>) {
        val code = bean.getAnnotation(RefusedBy::class.java).code
        application(bean).run { assertThat(it.startupFailure).hasStackTraceContaining("[holdfast $code]") }
    }

    @ParameterizedTest
    @MethodSource("accepted")
    fun aCorrectProgramStarts(bean: Class<*>) {
        application(bean).run { assertThat(it.startupFailure).isNull() }
    }

    companion object {
        @JvmStatic fun refused() = Refused::class.java.permittedSubclasses.toList()

        @JvmStatic fun accepted() = Accepted::class.java.permittedSubclasses.toList()
    }
}
