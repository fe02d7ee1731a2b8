package io.holdfast.agent.persistence;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;

/**
 * Refuses the merge of a detached entity with a version. It may have been read with undecided values, and after their rollback the next
 * write has the same version, so Hibernate would overwrite that write.
 */
final class DetachedVersions {

    private DetachedVersions() {
    }

    /** @param target the entity that has received the values of the detached one */
    static void check(LoadedEntity target) {
        if (target.versionProperty().isPresent() && target.isStored()
                && !target.tables().map(DetachedVersions::nameOf).allMatch(Waiver.UNLOCKED_TABLES::lists)) {
            throw new IllegalStateException(Veto.refuse("the version of a detached entity " + target.name()
                    + " may stem from a write that was rolled back. Apply the change to the locked entity instead of merging,"
                    + " or list its table in " + Waiver.UNLOCKED_TABLES.property()));
        }
    }

    private static String nameOf(Object qualifiedTable) {
        return qualifiedTable.toString().replaceAll(".*\\.|[`\"]", "");
    }
}
