package io.holdfast.fence;

import java.sql.DriverManager;
import java.util.List;

/** XA as tests of services have it. */
class XaOnH2Test extends XaContract {

    XaOnH2Test() {
        super(() -> DriverManager.getConnection("jdbc:h2:mem:xa;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=1000"));
    }

    @Override
    void require() {
        // H2 is on the class path.
    }

    @Override
    List<String> prepared() {
        // A prepared transaction keeps its connection, which the pool misses then.
        return List.of();
    }
}
