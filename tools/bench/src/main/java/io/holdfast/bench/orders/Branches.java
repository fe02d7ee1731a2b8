package io.holdfast.bench.orders;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.IntConsumer;
import javax.sql.DataSource;

/** The Trys of an order's two branches. */
public record Branches(IntConsumer stock, IntConsumer money) {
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
        return new Branches(holdfast.register(Stock.class, new Warehouse(pool), Fence.local(pool))::reserve,
                holdfast.register(Money.class, new Bank(pool), Fence.local(pool))::reserve);
    }

    static Branches remote(Holdfast holdfast) {
        return new Branches(holdfast.branch(Stock.class)::reserve, holdfast.branch(Money.class)::reserve);
    }

    void reserve(Table table, int id) {
        switch (table) {
            case STOCK -> stock.accept(id);
            case MONEY -> money.accept(id);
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

        public void confirm(List<Integer> ids) {
            try (Connection connection = database.getConnection()) {
                table.confirmAll(connection, ids);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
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
