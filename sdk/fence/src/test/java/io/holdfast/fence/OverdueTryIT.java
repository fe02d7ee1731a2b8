package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A Try that begins just before its deadline has less time than a statement takes. The fence intent still records how it has ended. */
class OverdueTryIT {

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL_READ_COMMITTED", "MARIADB_READ_COMMITTED"})
    @Timeout(120)
    void itsFailureReachesTheCaller(Variant variant) throws Exception {
        variant.require();
        try (SmallPool pool = new SmallPool(variant::open)) {
            Fence fence = Fence.intent(pool.dataSource(),
                    FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS));
            Delivery delivery = new Delivery(new BranchCall(Participant.newGid(), "01", Operation.TRY),
                    Duration.ofMillis(1), () -> "");
            assertThatThrownBy(() -> fence.pass(delivery, () -> {
                Thread.sleep(2);
                throw new IOException("no response");
            })).hasMessage("no response").hasNoSuppressedExceptions();
        }
    }

    @Test
    @Timeout(120)
    void itDoesNotWaitForAPoolThatIsClosed() throws Exception {
        Variant variant = Variant.POSTGRESQL_READ_COMMITTED;
        variant.require();
        AtomicBoolean isClosed = new AtomicBoolean();
        try (SmallPool pool = new SmallPool(variant::open)) {
            DataSource closing = (DataSource) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[]{DataSource.class}, (proxy, method, arguments) -> {
                        if (isClosed.get() && method.getName().equals("getConnection")) {
                            throw new SQLException("HikariDataSource HikariDataSource (HikariPool-1) has been closed.");
                        }
                        return method.invoke(pool.dataSource(), arguments);
                    });
            Fence fence = Fence.intent(closing, FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS));
            Delivery delivery = new Delivery(new BranchCall(Participant.newGid(), "01", Operation.TRY),
                    Duration.ofMillis(1), () -> "");
            assertThatThrownBy(() -> fence.pass(delivery, () -> {
                Thread.sleep(2);
                return isClosed.getAndSet(true);
            })).hasMessageContaining("release its reservation manually");
        }
    }
}
