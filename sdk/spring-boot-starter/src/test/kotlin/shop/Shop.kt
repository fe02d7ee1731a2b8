package shop

import io.holdfast.api.Action
import io.holdfast.api.Branch
import io.holdfast.api.Compensate
import io.holdfast.api.GlobalTransaction
import io.holdfast.client.Holdfast
import io.holdfast.spring.TransactionElement
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.stereotype.Service
import org.springframework.web.client.RestClient

@Branch("refills")
interface Refills {
    @Action fun refill(item: String)

    @Compensate fun revert(item: String)
}

abstract class Participant : Refills {
    open val db = JdbcTemplate()

    open fun write() {
        db.update("update stock set free = 100")
    }

    override fun revert(item: String) = Unit
}

abstract class Caller {
    open val bank = RestClient.create()
}

fun RestClient.pay() = post().uri("/pay").retrieve().body(String::class.java)

suspend fun <T> onIo(work: () -> T) = withContext(Dispatchers.IO) { work() }

suspend fun <T> carryingOnIo(work: () -> T) = withContext(Dispatchers.IO + TransactionElement.current()) { work() }

fun <T> blockingOnIo(work: () -> T) = runBlocking(Dispatchers.IO) { work() }

fun <A, B> List<A>.parallelMap(work: suspend (A) -> B) =
    runBlocking { map { async(Dispatchers.IO) { work(it) } }.awaitAll() }

fun <T> attempt(work: () -> T) = runCatching { work() }.getOrNull()

fun <T> Holdfast.global(body: () -> T) = tcc().call { body() }.get()

@Service
class Transactions {
    @GlobalTransaction fun <T> global(body: () -> T) = body()
}
