package shop

import io.holdfast.api.GlobalTransaction
import io.holdfast.client.Holdfast
import io.holdfast.client.Messages
import io.holdfast.spring.TransactionElement
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.springframework.beans.factory.BeanFactory
import org.springframework.stereotype.Service

/** Beans that resemble the refused ones, and are correct. */
sealed interface Accepted

@Service
class WritesOnItsThread :
    Participant(),
    Accepted {
    override fun refill(item: String) {
        blockingOnIo { db.queryForList("select 1") }
        runBlocking {
            listOf(item).map { async { write() } }.awaitAll()
            withContext(NonCancellable) { write() }
            launch { launch { write() }.join() }
        }
    }
}

@Service
class DetachesAWrite :
    Participant(),
    Accepted {
    val scope = CoroutineScope(Dispatchers.IO)

    override fun refill(item: String) {
        scope.launch { write() }
    }
}

@Service
class CarriesItsTransaction :
    Caller(),
    Accepted {
    val scope = CoroutineScope(Dispatchers.IO)

    @GlobalTransaction fun onADispatcher() = runBlocking(Dispatchers.IO + TransactionElement.current()) { bank.pay() }

    @GlobalTransaction fun inAScope() = runBlocking { scope.async(TransactionElement.current()) { bank.pay() }.await() }

    private val carrying = Dispatchers.IO + TransactionElement.current()

    @GlobalTransaction fun fromAField() = runBlocking(carrying) { bank.pay() }

    @GlobalTransaction fun inItsOwnScope() =
        runBlocking {
            async { bank.pay() }.await()
            listOf(1, 2).map { async { bank.pay() } }.awaitAll()
        }

    @GlobalTransaction fun inAHelper() = runBlocking { carryingOnIo { bank.pay() } }

    @GlobalTransaction fun inBoth() =
        runBlocking(
            Dispatchers.IO + TransactionElement.current(),
        ) { carryingOnIo { bank.pay() } }

    @GlobalTransaction fun onlyReads() = blockingOnIo { bank.get() }
}

@Service
class RunsItsPlans : Accepted {
    fun send(
        messages: Messages,
        refills: Refills,
    ) {
        messages.then(refills::refill, "tea").apply { then(refills::refill, "coffee") }.send()
    }

    fun start(
        holdfast: Holdfast,
        refills: Refills,
        items: List<String>,
    ) {
        val saga = holdfast.saga()
        items.forEach { saga.then(refills::refill, it) }
        saga.start()
        items.fold(holdfast.saga()) { plan, item -> plan.then(refills::refill, item) }.start()
        with(holdfast.saga()) {
            then(refills::refill, "tea")
            start()
        }
    }
}

@Service
class CallsItsProxy(
    val beans: BeanFactory,
) : Accepted {
    fun all(): Boolean {
        val self = beans.getBean("self") as CallsItsProxy
        return attempt { self.one() } != null && runCatching { self.one() }.isSuccess
    }

    @GlobalTransaction fun both() = attempt { (beans.getBean("self") as CallsItsProxy).one() } != null

    @GlobalTransaction fun one() = Unit
}

@Service
class CatchesTheOutcomeOfItsBody : Accepted {
    fun all(holdfast: Holdfast) = runCatching { holdfast.tcc().call { one() }.get() }.isSuccess

    @GlobalTransaction fun one() = Unit
}

fun PassesItsProxy.twice() = repeat(2) { one() }

@Service
class PassesItsProxy(
    val beans: BeanFactory,
) : Accepted {
    fun all() = (beans.getBean("self") as PassesItsProxy).twice()

    @GlobalTransaction fun one() = Unit
}

@Service
class PostsBesideItsHelper :
    Caller(),
    Accepted {
    fun order(holdfast: Holdfast) {
        holdfast.global { bank.pay() }
        blockingOnIo { BankObject.pay() }
    }
}

class PlainRefills : Refills {
    override fun refill(item: String) = Unit

    override fun revert(item: String) = Unit
}

@Service
class DelegatesItsOperations :
    Refills by PlainRefills(),
    Accepted

@Service
class RequestInACarryingMono :
    Caller(),
    Accepted {
    @GlobalTransaction fun order() = mono(TransactionElement.current()) { bank.pay() }.block()
}
