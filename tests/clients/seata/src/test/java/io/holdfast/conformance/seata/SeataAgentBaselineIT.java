package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testkit.component.MariaDbServer;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The agent with Seata's own server, which is the first step of a migration. */
@Tag("nightly")
class SeataAgentBaselineIT {

    private static final Dialect DIALECT = Dialect.MARIADB;

    @Test
    void agentWorksWithTheServerOfSeata() throws Exception {
        MariaDbServer.require();
        // Downloads the libraries while there is a network.
        ClientVersion.SELECTED.classPath();
        BaselineServer.classPath();

        LoopbackNetwork.run(SeataAgentBaselineIT.class);
    }

    static void main() throws Exception {
        Database orders = DIALECT.database("orders");
        try (BaselineServer server = new BaselineServer();
                Application shop = new Application(ClientVersion.SELECTED, "shop", DIALECT, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at", "driver.actions=Stock");
                Application bank = new Application(ClientVersion.SELECTED, "bank", DIALECT, List.of(server),
                        Application.WITH_AGENT, "driver.mode=xa")) {
            Account at = orders.newAccount();
            writeCommitsAndRollsBack(shop, at, at::add);
            Account xa = orders.newAccount();
            writeCommitsAndRollsBack(bank, xa, xa::addWithXa);
            actionCommitsAndRollsBack(shop, orders);
            refusalStopsItsOwnLauncher(shop, orders.newAccount());
            refusalDoesNotReachAnotherLauncher(bank, shop, orders.newAccount());
        }
    }

    private static void writeCommitsAndRollsBack(Application application, Account account, IntFunction<Step> add)
            throws Exception {
        application.transactional(add.apply(5));
        assertThat(account.balance()).isEqualTo(105);

        assertThat(application.rollback(application.begin(add.apply(1)))).isEqualTo("Rollbacked");
        assertThat(account.balance()).isEqualTo(105);
        assertThat(DIALECT.preparedTransactions()).isEmpty();
    }

    private static void actionCommitsAndRollsBack(Application shop, Database orders) {
        Order confirmed = orders.newOrder();
        shop.transactional(confirmed.action("stock"));
        eventually(() -> assertThat(confirmed.effects()).containsExactly("try stock", "confirm stock"));

        Order cancelled = orders.newOrder();
        assertThatThrownBy(() -> shop.transactional(cancelled.action("stock"), Step.THROW))
                .isInstanceOf(ClientException.class);
        eventually(() -> assertThat(cancelled.effects()).containsExactly("try stock", "cancel stock"));
    }

    private static void refusalStopsItsOwnLauncher(Application shop, Account account) throws Exception {
        String xid = shop.begin(account.add(1));
        provokeRefusal(shop, xid, account.database());

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
        assertThat(account.balance()).isEqualTo(100);
    }

    /** Seata's server rejects the report that carries a veto. */
    private static void refusalDoesNotReachAnotherLauncher(Application launcher, Application service, Account account)
            throws Exception {
        String xid = service.join(launcher.begin(), account.add(1));
        provokeRefusal(service, xid, account.database());

        assertThat(launcher.commit(xid)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(101);
    }

    private static void provokeRefusal(Application application, String xid, Database database) throws Exception {
        database.execute("create table if not exists note (id int primary key) engine MyISAM");
        assertThatThrownBy(() -> application.join(xid, Step.at(database, "insert into note (id) values (1)")))
                .hasMessageContaining("an engine without");
        assertThat(database.column("select id from note")).isEmpty();
    }
}
