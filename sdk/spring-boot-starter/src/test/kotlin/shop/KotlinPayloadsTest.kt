package shop

import io.holdfast.api.Branch
import io.holdfast.api.Cancel
import io.holdfast.api.Confirm
import io.holdfast.api.Try
import io.holdfast.client.Holdfast
import io.holdfast.client.internal.payload.Payloads
import io.holdfast.spring.HoldfastAutoConfiguration
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME

/** Data classes and several parameters, on class files of the Kotlin compiler. */
class KotlinPayloadsTest {
    data class Ticket(
        val code: String,
    )

    data class Options(
        val pieces: Int = 1,
        val note: String? = "none",
    )

    data class Line(
        val item: String,
        val isGift: Boolean,
        val pId: Long,
        val options: Options = Options(),
    ) {
        val label = "$item/$pId"
        var remark = ""
    }

    interface Keyed {
        val key: Long
    }

    class NewKey : Keyed {
        override val key = System.nanoTime()
    }

    data class Delegating(
        val item: String,
    ) : Keyed by NewKey()

    data class Internal(
        val item: String,
    ) {
        internal val key by lazy { System.nanoTime() }
    }

    data class Billed(
        val pieces: Int,
        val cents: Int = 7,
    ) {
        var note: String? = null

        constructor(pieces: Int, cents: Int, note: String?) : this(pieces, cents) {
            this.note = note
        }
    }

    @JvmInline
    value class Cents(
        val value: Long,
    )

    data class Priced(
        val price: Cents,
    )

    @Branch("depot")
    interface Depot {
        @Try fun reserve(
            shop: String,
            lines: List<Line>,
            priority: Long,
        ): Ticket

        @Confirm fun sell(ticket: Ticket)

        @Cancel fun release(
            shop: String,
            lines: List<Line>,
            priority: Long,
        )
    }

    class Shelf(
        private val sold: MutableList<String>,
    ) : Depot {
        override fun reserve(
            shop: String,
            lines: List<Line>,
            priority: Long,
        ) = Ticket("$shop $lines $priority")

        override fun sell(ticket: Ticket) {
            sold.add(ticket.code)
        }

        override fun release(
            shop: String,
            lines: List<Line>,
            priority: Long,
        ) = Unit
    }

    private val line = Line("tea", true, 7, Options(2, null)).apply { remark = "fragile" }

    @Test
    fun aDataClassSurvives() {
        val json = Payloads.snapshot(line, Line::class.java).json()
        assertThat(Payloads.read(json, Payloads.type(Line::class.java))).usingRecursiveComparison().isEqualTo(line)
    }

    @Test
    fun aMissingPropertyGetsItsDefault() {
        val json = """{"pieces":3}""".toByteArray()
        assertThat(Payloads.read(json, Payloads.type(Options::class.java))).isEqualTo(Options(3))
    }

    @Test
    fun aValueClassIsRefusedByName() {
        assertThatThrownBy { Payloads.snapshot(Priced(Cents(5)), Priced::class.java) }.hasMessageContaining("price")
    }

    @Test
    fun aPlanAndABodyPassSeveralArguments() {
        val sold = mutableListOf<String>()
        ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration::class.java))
            .withInitializer { it.environment.propertySources.remove(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME) }
            .withPropertyValues("holdfast.server=test", "holdfast.branches.depot.fence=none")
            .withBean(Depot::class.java, { Shelf(sold) })
            .run {
                val depot = it.getBean(Depot::class.java)
                val plan = it.getBean(Holdfast::class.java).tcc().and(depot::reserve, "north", listOf(line), 1)
                val ticket = plan.call { depot.reserve("south", listOf(), 2) }.get()
                assertThat(sold).containsExactlyInAnyOrder("north [$line] 1", ticket.code)
            }
    }

    @Test
    fun theStateOfADelegateIsCompared() {
        for (payload in listOf(Delegating("tea"), Internal("tea"))) {
            assertThatThrownBy { Payloads.snapshot(payload, payload.javaClass) }.hasMessageContaining("key")
        }
    }

    @Test
    fun aSecondaryConstructorDoesNotHideADefault() {
        val json = """{"pieces":3,"note":"gift"}""".toByteArray()
        assertThat(
            Payloads.read(json, Payloads.type(Billed::class.java)),
        ).usingRecursiveComparison().isEqualTo(Billed(3, 7, "gift"))
    }
}
