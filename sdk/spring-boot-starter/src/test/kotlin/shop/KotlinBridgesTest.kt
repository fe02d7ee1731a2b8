package shop

import io.holdfast.api.GlobalTransaction
import io.holdfast.client.internal.propagation.CurrentScope
import io.holdfast.spring.HoldfastAutoConfiguration
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME
import org.springframework.stereotype.Service

interface UseCase<I, O> {
    fun execute(input: I): O
}

@JvmInline value class OrderId(
    val value: Long,
)

@Service
class ReturnsAResult : UseCase<String, Result<Boolean>> {
    @GlobalTransaction override fun execute(input: String) = Result.success(CurrentScope.isInBody())
}

@Service
class TakesAValueClass : UseCase<OrderId, Boolean> {
    @GlobalTransaction override fun execute(input: OrderId) = CurrentScope.isInBody()
}

/** A call through a generic interface reaches a function with a value class by a bridge of another name. */
class KotlinBridgesTest {
    @Test
    fun theFunctionRunsInItsTransaction() {
        ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration::class.java))
            .withInitializer { it.environment.propertySources.remove(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME) }
            .withPropertyValues("holdfast.server=test")
            .withUserConfiguration(ReturnsAResult::class.java, TakesAValueClass::class.java)
            .run {
                assertThat(execute(it.getBean(ReturnsAResult::class.java), "tea").getOrThrow()).isTrue()
                assertThat(execute(it.getBean(TakesAValueClass::class.java), OrderId(1))).isTrue()
            }
    }

    private fun <I, O> execute(
        useCase: UseCase<I, O>,
        input: I,
    ) = useCase.execute(input)
}
