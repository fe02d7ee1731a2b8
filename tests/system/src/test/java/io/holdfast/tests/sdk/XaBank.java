package io.holdfast.tests.sdk;

import io.holdfast.api.Branch;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.FenceSettings.Create;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;

/**
 * Keeps accounts in two databases, which prepare what is written, until it is killed.
 * <p>
 * Arguments: the address of the server, and the JDBC URLs of both databases.
 */
public final class XaBank {

    record Posting(int account, long amount) {}

    @Branch(value = "left", timeout = "10s")
    interface Left {
        @Try(xa = true)
        void add(Posting posting);
    }

    @Branch(value = "right", timeout = "10s")
    interface Right {
        @Try(xa = true)
        void add(Posting posting);
    }

    private record Ledger(DataSource database) implements Left, Right {
        @Override
        public void add(Posting posting) {
            try (Connection connection = database.getConnection();
                    PreparedStatement update = connection.prepareStatement(
                            "update account set balance = balance + ? where id = ? and balance + ? >= 0");
                    PreparedStatement insert = connection.prepareStatement("insert into entry values (?)")) {
                update.setLong(1, posting.amount());
                update.setInt(2, posting.account());
                update.setLong(3, posting.amount());
                if (update.executeUpdate() == 0) {
                    throw new RejectedException("not enough money");
                }
                insert.setString(1, TransactionContext.current().gid());
                insert.executeUpdate();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private XaBank() {
    }

    public static void main(String[] arguments) throws Exception {
        Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", arguments[0]));
        FenceSettings settings = FenceSettings.defaults().withCreate(Create.ALWAYS);
        DataSource left = EmbeddedShop.pool(arguments[1]);
        DataSource right = EmbeddedShop.pool(arguments[2]);
        holdfast.register(Left.class, new Ledger(Fence.joining(left)), Fence.xa(left, settings));
        holdfast.register(Right.class, new Ledger(Fence.joining(right)), Fence.xa(right, settings));
        System.out.println("open");
        Thread.currentThread().join();
    }
}
