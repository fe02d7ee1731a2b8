package io.holdfast.tests.sdk;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.FenceSettings.Create;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/**
 * A shop that writes orders and sends a mail for each. Every fifth order is rolled back. It runs until it is killed.
 * <p>
 * Arguments: the JDBC URL, the address of the server, the first number of an order, and how many buyers there are.
 */
public final class MailingShop {

    @Branch("mail")
    interface Mail {
        @Action
        void send(String text);

        @Compensate
        void apologize(String text);
    }

    private record Post(DataSource database) implements Mail {
        @Override
        public void send(String text) {
            insert(database, "mails", text);
        }

        @Override
        public void apologize(String text) {
            insert(database, "apologies", text);
        }
    }

    private MailingShop() {
    }

    private static void insert(DataSource database, String table, String id) {
        try (Connection connection = database.getConnection()) {
            insert(connection, table, id);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void insert(Connection connection, String table, String id) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert into " + table + " values (?)")) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }

    private static void order(DataSource pool, Messages messages, Mail mail, long number) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            try {
                insert(connection, "orders", "o" + number);
                messages.then(mail::send, "o" + number).send(connection);
                if (number % 5 == 0) {
                    connection.rollback();
                } else {
                    connection.commit();
                }
            } catch (SQLException | RuntimeException e) {
                connection.rollback();
                throw e;
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", arguments[1]));
        DataSource pool = EmbeddedShop.pool(arguments[0]);
        Fence fence = Fence.local(pool, FenceSettings.defaults().withCreate(Create.ALWAYS));
        Mail mail = holdfast.register(Mail.class, new Post(Fence.joining(pool)), fence);
        Messages messages = holdfast.messages(fence);
        System.out.println("open");
        AtomicLong orders = new AtomicLong(Long.parseLong(arguments[2]));
        for (int i = 0; i < Integer.parseInt(arguments[3]); i++) {
            new Thread(() -> {
                while (true) {
                    try {
                        order(pool, messages, mail, orders.incrementAndGet());
                    } catch (SQLException | RuntimeException e) {
                        System.out.println(e);
                    }
                }
            }).start();
        }
        Thread.currentThread().join();
    }
}
