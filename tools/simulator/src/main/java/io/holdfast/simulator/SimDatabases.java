package io.holdfast.simulator;

import io.holdfast.api.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The values of the hot rows and the undo logs of AT branches. A rollback restores the before image, as Seata's clients do, so the values add
 * up only if the locks and the order of rollbacks are right. It knows only what clients were told.
 */
final class SimDatabases {

    private final Truth truth;
    private final Map<HotRow, Long> values = new HashMap<>();
    /** The sum of the writes outside any global transaction. It only grows. */
    private final Map<HotRow, Long> foreign = new HashMap<>();
    private final List<Write> writes = new ArrayList<>();
    /** Oldest first. */
    private final List<Image> undoLog = new ArrayList<>();
    /** Rollbacks by gid and branch id. They refuse a late local commit. */
    private final Set<List<String>> rolledBack = new HashSet<>();
    private final Set<String> compensated = new HashSet<>();

    private record Write(String gid, String branchId, HotRow row, long amount) {}

    private record Image(Write write, long before, long foreignBefore) {
        boolean isOf(String gid, String branchId) {
            return write.gid.equals(gid) && write.branchId.equals(branchId);
        }
    }

    SimDatabases(Truth truth) {
        this.truth = truth;
    }

    private long value(HotRow row) {
        return values.getOrDefault(row, 0L);
    }

    private Image imageOf(Write write, long before) {
        return new Image(write, before, foreign.getOrDefault(write.row, 0L));
    }

    /** The local commit of a client that was told that it has the locks. Returns false if a rollback has preceded it. */
    boolean commit(String gid, String branchId, List<HotRow> rows, long amount) {
        if (compensated.contains(gid) || rolledBack.contains(List.of(gid, branchId))) {
            return false;
        }
        for (HotRow row : rows) {
            for (Image image : undoLog) {
                Write other = image.write;
                Violation.unless(!other.row.equals(row) || other.gid.equals(gid) || isConfirmed(other.gid),
                        "G5 %s was granted %s, which %s may still undo", gid, row, other.gid);
            }
            Write write = new Write(gid, branchId, row, amount);
            writes.add(write);
            undoLog.add(imageOf(write, value(row)));
            values.merge(row, amount, Long::sum);
        }
        return true;
    }

    private boolean isConfirmed(String gid) {
        return Objects.requireNonNull(truth.find(gid)).state().decision() == Decision.CONFIRM;
    }

    /** A write that ignores the locks. */
    void writeOutside(HotRow row, long amount) {
        values.merge(row, amount, Long::sum);
        foreign.merge(row, amount, Long::sum);
    }

    void deleteUndoLog(String gid, String branchId) {
        undoLog.removeIf(image -> image.isOf(gid, branchId));
    }

    /** Returns false, and changes nothing, if a row differs from its after image. */
    boolean rollBack(String gid, String branchId) {
        List<Image> images = undoLog.stream().filter(image -> image.isOf(gid, branchId)).toList();
        for (Image image : images) {
            HotRow row = image.write.row;
            if (value(row) != image.before + image.write.amount) {
                Violation.unless(foreign.getOrDefault(row, 0L) > image.foreignBefore,
                        "G5 %s/%s cannot be undone, because another branch has changed %s", gid, branchId, row);
                truth.resourceCounts.add(ResourceCase.ROLLBACK_BLOCKED);
                return false;
            }
        }
        images.forEach(image -> values.put(image.write.row, image.before));
        deleteUndoLog(gid, branchId);
        rolledBack.add(List.of(gid, branchId));
        truth.resourceCounts.addIf(!images.isEmpty(), ResourceCase.UNDONE);
        truth.resourceCounts.addIf(images.stream().anyMatch(image -> wasWrittenAgain(image.write)),
                ResourceCase.UNDONE_IN_ORDER);
        return true;
    }

    private boolean wasWrittenAgain(Write write) {
        return writes.subList(writes.lastIndexOf(write) + 1, writes.size()).stream()
                .anyMatch(later -> later.gid.equals(write.gid) && later.row.equals(write.row));
    }

    /** An operator makes the images of a blocked branch agree with the foreign writes, so that its rollback keeps them. */
    void repair(String gid, String branchId) {
        undoLog.replaceAll(image -> image.isOf(gid, branchId)
                ? imageOf(image.write, value(image.write.row) - image.write.amount)
                : image);
    }

    /** An operator or a state machine subtracts the remaining writes of a transaction, and deletes its undo logs. */
    void compensate(String gid) {
        for (Image image : undoLog) {
            if (image.write.gid.equals(gid)) {
                values.merge(image.write.row, -image.write.amount, Long::sum);
            }
        }
        undoLog.removeIf(image -> image.write.gid.equals(gid));
        compensated.add(gid);
    }

    /** Checks that the rows contain exactly the foreign writes and those of confirmed transactions. */
    void judge() {
        Map<HotRow, Long> expected = new HashMap<>(foreign);
        writes.stream().filter(write -> isConfirmed(write.gid))
                .forEach(write -> expected.merge(write.row, write.amount, Long::sum));
        for (HotRow row : HotRow.ALL) {
            Violation.unless(value(row) == expected.getOrDefault(row, 0L), "G5 %s ends with %s instead of %s", row,
                    value(row), expected.getOrDefault(row, 0L));
        }
        Violation.unless(undoLog.isEmpty(), "G3 undo logs are left: %s", undoLog);
    }
}
