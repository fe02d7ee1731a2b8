package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All supported clients in one transaction. Scenario 24. */
@Tag("nightly")
class SeataMixedVersionsIT {

    @Test
    void branchesOfAllVersionsCommitAndRollBackTogether() throws Exception {
        Deployment deployment = Deployment.on(Dialect.MARIADB);
        List<Application> services = new ArrayList<>();
        try {
            for (ClientVersion version : ClientVersion.ALL) {
                services.add(new Application(version, "service-" + version.number(), Dialect.MARIADB,
                        List.of(deployment.server), "driver.mode=at", "driver.actions=Stock"));
            }
            for (Application launcher : services) {
                Account account = deployment.orders.newAccount();
                Order order = deployment.orders.newOrder();

                assertThat(launcher.commit(joinedByAll(services, launcher, account, order))).isEqualTo("Committed");
                assertThat(launcher.rollback(joinedByAll(services, launcher, account, order))).isEqualTo("Rollbacked");

                assertThat(account.balance()).isEqualTo(100 + services.size());
                assertThat(order.effects()).filteredOn("confirm stock"::equals).hasSameSizeAs(services);
                assertThat(order.effects()).filteredOn("cancel stock"::equals).hasSameSizeAs(services);
            }
        } finally {
            services.forEach(Application::close);
        }
    }

    private static String joinedByAll(List<Application> services, Application launcher, Account account, Order order) {
        String xid = launcher.begin();
        services.forEach(service -> service.join(xid, account.add(1), order.action("stock")));
        return xid;
    }
}
