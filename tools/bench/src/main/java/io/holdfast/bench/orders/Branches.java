package io.holdfast.bench.orders;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The proxies of an order's two branches. */
public record Branches(Stock stock, Money money) {
    /** Reserves an item. */
    @Branch("stock")
    public interface Stock {
        @Try
        void reserve(Integer id);

        @Confirm
        void confirm(Integer id);

        @Cancel
        void cancel(Integer id);
    }

    /** Reserves a buyer's money. */
    @Branch("money")
    public interface Money {
        @Try
        void reserve(Integer id);

        @Confirm
        void confirm(Integer id);

        @Cancel
        void cancel(Integer id);
    }

    /** Implements both branches in this process. */
    static Branches local(Holdfast holdfast, DataSource pool) {
        return new Branches(holdfast.register(Stock.class, new Warehouse(pool), Fence.local(pool)),
                holdfast.register(Money.class, new Bank(pool), Fence.local(pool)));
    }

    static Branches remote(Holdfast holdfast) {
        return new Branches(holdfast.branch(Stock.class), holdfast.branch(Money.class));
    }

    void reserve(Table table, int id) {
        switch (table) {
            case STOCK -> stock.reserve(id);
            case MONEY -> money.reserve(id);
        }
    }

    /** Runs each statement in the fence's database transaction. */
    static class Participant {
        private final DataSource database;
        private final Table table;

        Participant(DataSource pool, Table table) {
            this.database = Fence.joining(pool);
            this.table = table;
        }

        public void reserve(Integer id) {
            run(table::reserve, id);
        }

        public void confirm(Integer id) {
            run(table::confirm, id);
        }

        public void cancel(Integer id) {
            run(table::cancel, id);
        }

        private void run(Table.Update update, int id) {
            try (Connection connection = database.getConnection()) {
                update.run(connection, id);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static final class Warehouse extends Participant implements Stock {
        Warehouse(DataSource pool) {
            super(pool, Table.STOCK);
        }
    }

    private static final class Bank extends Participant implements Money {
        Bank(DataSource pool) {
            super(pool, Table.MONEY);
        }
    }
}
