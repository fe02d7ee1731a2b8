package io.holdfast.examples.verifier;

import io.holdfast.api.Operation;
import io.holdfast.components.Sql;
import io.holdfast.examples.stock.RedisStock;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Merges the hot goods in Redis into the copies of the stock database. Quantities come from Redis, the initial stock from the database. The
 * effects of a branch are derived from its mark. So a movement without a mark, or one that happened twice, appears as a difference between
 * quantities and log. For one thread.
 */
final class RedisEvidence {
    /** One step of a branch, with its changes for each piece. */
    private record Step(Operation operation, int available, int frozen, int sold) {}

    private static final Step TRIED = new Step(Operation.TRY, -1, 1, 0);
    private static final Step CONFIRMED = new Step(Operation.CONFIRM, 0, -1, 1);
    private static final Step CANCELLED = new Step(Operation.CANCEL, 1, -1, 0);
    private static final Step ACTED = new Step(Operation.ACTION, -1, 0, 1);
    private static final Step COMPENSATED = new Step(Operation.COMPENSATE, 1, 0, -1);

    private final Connection tables;
    private final RedisStock redis;

    /** @param tables contains the copies of the stock database */
    RedisEvidence(Connection tables, RedisStock redis) {
        this.tables = tables;
        this.redis = redis;
    }

    void load() throws SQLException {
        for (long skuId : Sql.query(tables, "SELECT sku_id FROM pg_temp.sku WHERE hot", row -> row.getLong(1))) {
            setQuantities(skuId, redis.quantities(skuId));
            for (RedisStock.Mark mark : redis.marks(skuId)) {
                for (Step step : steps(mark)) {
                    addEffect(skuId, mark, step);
                }
            }
        }
    }

    /** The steps that lead a branch to its state, by the table of docs/guides/participants.md. */
    private static List<Step> steps(RedisStock.Mark mark) {
        return switch (mark.state()) {
            case "tried" -> List.of(TRIED);
            case "confirmed" -> List.of(TRIED, CONFIRMED);
            case "cancelled" -> List.of(TRIED, CANCELLED);
            case "acted" -> List.of(ACTED);
            case "compensated" -> List.of(ACTED, COMPENSATED);
            case "never_tried", "never_acted" -> List.of();
            default -> throw new IllegalStateException("Redis contains an invalid fence record: " + mark);
        };
    }

    private void setQuantities(long skuId, RedisStock.Quantities quantities) throws SQLException {
        Sql.update(tables, "UPDATE pg_temp.sku SET available = ?, frozen = ?, sold = ? WHERE sku_id = ?",
                quantities.free(), quantities.held(), quantities.sold(), skuId);
    }

    private void addEffect(long skuId, RedisStock.Mark mark, Step step) throws SQLException {
        Sql.update(tables, "INSERT INTO pg_temp.stock_effect VALUES (?, ?, ?, ?, ?, ?, ?)",
                mark.gid(), mark.branchId(), step.operation.name(), skuId, step.available * mark.pieces(),
                step.frozen * mark.pieces(), step.sold * mark.pieces());
    }
}
