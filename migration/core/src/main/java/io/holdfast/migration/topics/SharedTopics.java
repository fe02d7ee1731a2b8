package io.holdfast.migration.topics;

import io.holdfast.migration.journal.Leases;
import io.holdfast.router.internal.journal.Database;

/** Records in the journal's database which topics the new engine has had. Thread-safe. */
public final class SharedTopics implements Topics.Ledger {

    private final Leases leases;
    private final String prefix;

    public SharedTopics(Database database, String service) {
        leases = new Leases(database);
        prefix = "topic\n" + service + "\n";
    }

    @Override
    public void prepare() {
        leases.prepare();
    }

    @Override
    public boolean contains(String topic) {
        return leases.isHeld(prefix + topic);
    }

    @Override
    public void add(String topic) {
        leases.tryAcquire(prefix + topic, Leases.PERMANENT);
    }
}
