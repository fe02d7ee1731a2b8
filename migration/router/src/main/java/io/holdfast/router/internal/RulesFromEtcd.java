package io.holdfast.router.internal;

import io.holdfast.router.journal.RulesRow;
import io.holdfast.router.journal.RulesTable;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import io.holdfast.router.source.Reading;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Enters each change of a key in etcd into the table of rules, once, whichever process sees it first. The row notes the state of etcd: the
 * cluster, the revision of the change, and whether the key was deleted.
 */
public final class RulesFromEtcd {

    private static final Logger LOG = System.getLogger(RulesFromEtcd.class.getName());
    private static final String BY = "etcd";
    private static final String DELETED = "deleted";

    private final RulesTable table;
    private String refused = "";
    /** The cluster with which this process has dealt; empty before the first one. */
    private String followed = "";

    public RulesFromEtcd(RulesTable table) {
        this.table = table;
    }

    /** The state that a row has noted. */
    private record Mark(String cluster, long revision, boolean isDeleted) {

        static @Nullable Mark parse(@Nullable String text) {
            if (text == null) {
                return null;
            }
            String[] parts = text.split(":", -1);
            return new Mark(parts[0], Long.parseLong(parts[1]), parts.length > 2);
        }

        static Mark of(Reading reading) {
            return reading.value() == null
                    ? new Mark(reading.cluster(), reading.revision(), true)
                    : new Mark(reading.cluster(), reading.changed(), false);
        }

        String text() {
            return cluster + ":" + revision + (isDeleted ? ":" + DELETED : "");
        }
    }

    /** For one thread. */
    public void take(Reading reading) {
        // In this order: if another process enters a row after the first line, the row of this one is refused.
        RulesRow newest = table.latest();
        Mark entered = Mark.parse(table.latestOfEtcd().etcd());
        Mark now = Mark.of(reading);
        Mark before = entered;
        if (entered != null && !entered.cluster().equals(now.cluster()) && followed.equals(now.cluster())) {
            // While a service moves to another etcd, its processes follow two. Each one goes on with its own.
            before = Mark.parse(table.latestOfEtcd(followed).etcd());
        }
        boolean isDone = true;
        if (before == null) {
            if (newest.revision() != 0) {
                isDone = note(newest, now);
            } else if (reading.value() != null) {
                isDone = enter(newest, reading.value(), now, "the first rules");
            }
        } else if (!before.cluster().equals(now.cluster()) || reading.revision() < before.revision()) {
            // It was restored, emptied or replaced. What it has may be long out of date.
            isDone = note(newest, now);
        } else if (now.isDeleted() ? !before.isDeleted() : now.revision() > before.revision()) {
            isDone = enter(newest, reading.value() == null ? "{}" : reading.value(), now,
                    now.isDeleted() ? "the key was deleted" : "the key was changed");
        }
        if (isDone) {
            followed = now.cluster();
        }
    }

    private boolean note(RulesRow newest, Mark now) {
        LOG.log(Level.WARNING, "the etcd cluster is new to this service or was restored; revision {0} "
                + "remains active until the key next changes", newest.revision());
        return table.enter(newest.revision(), newest.document(), null, now.text(), BY,
                "new or restored etcd cluster; waiting for its next change");
    }

    /** Returns whether nothing is left to do: a refused document stays refused. */
    private boolean enter(RulesRow newest, String document, Mark now, String reason) {
        try {
            Rules.parse(document);
            return table.enter(newest.revision(), document, null, now.text(), BY, reason);
        } catch (RulesException e) {
            if (!refused.equals(now.text())) {
                refused = now.text();
                LOG.log(Level.WARNING, "the rules in etcd are invalid, so revision {0} remains active: {1}",
                        newest.revision(),
                        e.getMessage());
            }
            return true;
        }
    }
}
