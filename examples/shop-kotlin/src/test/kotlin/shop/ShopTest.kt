package shop

import io.holdfast.api.RejectedException
import io.holdfast.api.State
import io.holdfast.test.HoldfastTest
import io.holdfast.test.TestCoordinator
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.jdbc.core.queryForList

@SpringBootTest
@HoldfastTest
class ShopTest {
    @Test
    fun `sells all items or none`(
        @Autowired shop: Shop,
        @Autowired db: JdbcTemplate,
        coordinator: TestCoordinator,
    ) {
        shop.order("tea", "milk")
        assertEquals(State.CONFIRMED, coordinator.last())
        assertThrows<RejectedException> { shop.order("tea", "caviar") }
        assertEquals(State.CANCELLED, coordinator.last())

        assertEquals(listOf("tea, milk"), db.queryForList<String>("select items from orders"))
        assertEquals(mapOf("FREE" to 4, "HELD" to 0), db.queryForMap("select free, held from stock where item = 'tea'"))
    }
}
