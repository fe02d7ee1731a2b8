package shop

import io.holdfast.api.GlobalTransaction
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.stereotype.Service
import org.springframework.transaction.annotation.Transactional

@Service
class Shop(
    private val stock: Stock,
    private val db: JdbcTemplate,
) {
    @GlobalTransaction
    @Transactional
    fun order(vararg items: String) {
        db.update("insert into orders values (?)", items.joinToString())
        items.forEach(stock::reserve)
    }
}
