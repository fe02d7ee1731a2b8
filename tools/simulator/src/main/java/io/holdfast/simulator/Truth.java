package io.holdfast.simulator;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Branch;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.Outcome;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.codec.EntryReader;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The durable state, and everything that clients were told of it: a second production core that applies every entry as
 * soon as it is durable, over all processes of all nodes. Everything that leaves a node is checked against it.
 */
final class Truth {

    final ResourceCounts resourceCounts = new ResourceCounts();
    final DurablePayloads payloads = new DurablePayloads(resourceCounts);
    private final DurableLocks locks = new DurableLocks(resourceCounts);
    private final Set<List<String>> blocked = new HashSet<>();
    private final Core core = new Core();
    private final EntryReader reader = new EntryReader();
    private final Map<String, Transaction> lastSeen = new HashMap<>();
    private final Map<String, Decision> told = new TreeMap<>();
    private final Map<String, SimOwner> owners = new HashMap<>();
    private String lastHash = "";

    /** The last durable entry. */
    long sequence() {
        return core.sequence();
    }

    int unfinished() {
        return core.unfinished();
    }

    /** The last state of a transaction, even if it left the core long ago. */
    @Nullable
    Transaction find(String gid) {
        return lastSeen.get(gid);
    }

    /** Every durable state of this transaction must agree with its owner. */
    void ownedBy(String gid, SimOwner owner) {
        owners.put(gid, owner);
    }

    @Nullable
    SimOwner owner(String gid) {
        return owners.get(gid);
    }

    /** Checks that a node sends a delayed message only after its own wall clock has reached the due time. */
    void checkDue(String gid, long wallMillis) {
        SimOwner owner = owner(gid);
        Transaction known = find(gid);
        if (owner != null && known != null && owner.delayMillis() > 0) {
            long early = known.terms().createdWallMillis() + owner.delayMillis() - wallMillis;
            Violation.unless(early <= 0, "G8 %s is sent %s ms before it is due", gid, early);
        }
    }

    Entry decode(long sequence, ByteBuffer payload) {
        try {
            return reader.read(sequence, payload);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation("G9 entry " + sequence + " cannot be read back", e);
        }
    }

    /** Another entry is durable. */
    void apply(Entry entry) {
        Outcome outcome = core.step(entry);
        outcome.changed().forEach(this::livesOnce);
        lastHash = "";
        if (locks.applied(entry, outcome)) {
            locks.compare(core, "the reference core");
            payloads.applied(entry, outcome);
            outcome.changed().stream().filter(Transaction::isBlocked).forEach(this::noteBlocked);
        }
    }

    private void noteBlocked(Transaction transaction) {
        for (Branch branch : transaction.branches()) {
            if (branch.forward() == Branch.Progress.FAILED || branch.backward() == Branch.Progress.FAILED) {
                blocked.add(List.of(transaction.gid(), branch.branchId()));
            }
        }
    }

    /** Whether a resource has ever been blocked. */
    boolean wasBlocked(String gid, String branchId) {
        return blocked.contains(List.of(gid, branchId));
    }

    /** Checks that a gid names one transaction with constant terms, which is decided once and ends once. */
    private void livesOnce(Transaction changed) {
        Transaction before = lastSeen.put(changed.gid(), changed);
        if (before == null) {
            return;
        }
        FixedTerms.check(before, changed);
        SimOwner owner = owner(changed.gid());
        if (owner != null) {
            owner.check(changed);
        }
        for (int i = 0; i < before.branches().size(); i++) {
            Branch was = before.branches().get(i);
            Branch is = changed.branches().get(i);
            Violation.unless(was.backwardUrl().equals(is.backwardUrl()) && was.forwardUrl().equals(is.forwardUrl())
                    || before.state().isUndecided() && isReadOnlyXa(is)
                    || before.state().isUndecided() && is.backwardUrl().equals(is.forwardUrl())
                            && keepsParts(BranchAddress.parse(was.forwardUrl()), BranchAddress.parse(is.forwardUrl())),
                    "G8 the address of %s/%s was %s and is %s now", changed.gid(), was.branchId(), was.forwardUrl(),
                    is.forwardUrl());
        }
        if (before.state() != changed.state()) {
            Decision was = before.state().decision();
            Decision is = changed.state().decision();
            Violation.unless(!before.state().isFinished(), "G7 %s was %s and is %s now", changed.gid(), before.state(),
                    changed.state());
            Violation.unless(was == null || is == null || was == is, "G2 %s was %s and is %s now", changed.gid(),
                    before.state(), changed.state());
        }
    }

    private static boolean isReadOnlyXa(Branch branch) {
        Resource resource = branch.resource();
        return resource != null && resource.type() == ResourceType.XA && branch.forwardUrl().isEmpty()
                && branch.backwardUrl().isEmpty();
    }

    /** Does not use the product's comparison of addresses, which would share its bugs. */
    private static boolean keepsParts(BranchAddress was, BranchAddress is) {
        return (was.fence().isEmpty() || was.fence().equals(is.fence()))
                && (was.route().isEmpty() || was.route().equals(is.route()));
    }

    /** A service was told where a branch runs, which must be durable by now. */
    void toldAddress(String gid, String branchId, BranchAddress told) {
        Transaction known = find(gid);
        Branch branch = known == null ? null : known.branch(branchId);
        Violation.unless(branch != null && !told.fence().isEmpty()
                && keepsParts(told, BranchAddress.parse(branch.backwardUrl())),
                "G6 the address %s of %s/%s was acknowledged, and is not durable", told, gid, branchId);
    }

    /** Checks that the state of a node is the durable one. */
    void compare(Core other, String whose) {
        Violation.unless(other.sequence() == core.sequence(), "G6 %s has entries up to %s, durable are %s", whose,
                other.sequence(), core.sequence());
        Violation.unless(other.stateHash().equals(hash()), "G6 the state of %s differs at entry %s", whose,
                core.sequence());
        locks.compare(other, whose);
    }

    private String hash() {
        if (lastHash.isEmpty()) {
            lastHash = core.stateHash();
        }
        return lastHash;
    }

    /** Checks that a query finds at least what was durable when it arrived (guarantee G6). */
    void isNoOlder(@Nullable Transaction found, @Nullable Transaction asked, String gid, String whose) {
        if (asked == null) {
            return;
        }
        Violation.unless(found != null, "G6 %s does not know %s, which was durable before it was asked", whose, gid);
        if (found != null) {
            Violation.unless(rank(found.state()) >= rank(asked.state()),
                    "G6 %s says that %s is %s; when it was asked, it was %s", whose, gid, found.state(),
                    asked.state());
            Violation.unless(found.branches().size() >= asked.branches().size(),
                    "G6 %s says that %s has %s branches; when it was asked, it had %s", whose, gid,
                    found.branches().size(), asked.branches().size());
        }
    }

    private static int rank(State state) {
        return state.isFinished() ? 2 : state.isUndecided() ? 0 : 1;
    }

    /** A client was told that this state was reached: it must be durable by now. */
    void acknowledged(Transaction transaction) {
        Transaction known = find(transaction.gid());
        Violation.unless(known != null, "G6 %s was acknowledged before it was durable", transaction.gid());
        Violation.unless(known == null || known.branches().size() >= transaction.branches().size(),
                "G6 a branch of %s was acknowledged before it was durable", transaction.gid());
    }

    /** A client was told an outcome, which must be durable, and the same for ever. */
    void toldOutcome(String gid, Decision decision) {
        Decision before = told.putIfAbsent(gid, decision);
        Violation.unless(before == null || before == decision, "G7 of %s was told %s and now %s", gid, before,
                decision);
        stillDecided(find(gid), gid, decision);
    }

    /** Checks that everything that clients were told holds in a restarted node; {@code find} queries it. */
    void stillTold(NodeState node) {
        told.forEach((gid, decision) -> stillDecided(node.find(gid), gid, decision));
    }

    /** A node's view of transactions. */
    interface NodeState {
        @Nullable
        Transaction find(String gid);
    }

    private static void stillDecided(@Nullable Transaction transaction, String gid, Decision decision) {
        if (transaction == null) {
            throw new Violation("G4 " + gid + " is gone");
        }
        State state = transaction.state();
        Violation.unless(state == State.SETTLED_BY_HAND || state.decision() == decision,
                "G1 of %s was told %s, its durable state is %s", gid, decision, state);
    }
}
