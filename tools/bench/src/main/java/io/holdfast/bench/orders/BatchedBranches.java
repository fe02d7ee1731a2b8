package io.holdfast.bench.orders;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.util.List;
import javax.sql.DataSource;

/** The contracts of {@link Branches} with Confirms that take a list. */
public final class BatchedBranches {
    /** The operations of both branches. */
    public interface Operations {
        @Try
        void reserve(Integer id);

        @Confirm
        void confirm(List<Integer> ids);

        @Cancel
        void cancel(Integer id);
    }

    /** Reserves an item. */
    @Branch("stock")
    public interface Stock extends Operations {}

    /** Reserves a buyer's money. */
    @Branch("money")
    public interface Money extends Operations {}

    private BatchedBranches() {
    }

    static Branches local(Holdfast holdfast, DataSource pool) {
        return new Branches(holdfast.register(Stock.class, new Warehouse(pool), Fence.local(pool))::reserve,
                holdfast.register(Money.class, new Bank(pool), Fence.local(pool))::reserve);
    }

    private static final class Warehouse extends Branches.Participant implements Stock {
        Warehouse(DataSource pool) {
            super(pool, Table.STOCK);
        }
    }

    private static final class Bank extends Branches.Participant implements Money {
        Bank(DataSource pool) {
            super(pool, Table.MONEY);
        }
    }
}
