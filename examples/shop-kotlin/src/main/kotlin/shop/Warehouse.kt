package shop

import io.holdfast.api.RejectedException
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.stereotype.Component

@Component
class Warehouse(
    private val db: JdbcTemplate,
) : Stock {
    override fun reserve(item: String) {
        val updated = db.update("update stock set free = free - 1, held = held + 1 where item = ? and free > 0", item)
        if (updated == 0) throw RejectedException("$item is sold out")
    }

    override fun sell(item: String) {
        db.update("update stock set held = held - 1 where item = ?", item)
    }

    override fun release(item: String) {
        db.update("update stock set held = held - 1, free = free + 1 where item = ?", item)
    }
}
