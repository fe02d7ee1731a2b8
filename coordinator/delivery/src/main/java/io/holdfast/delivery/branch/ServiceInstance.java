package io.holdfast.delivery.branch;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.delivery.stream.CallListener;
import io.holdfast.delivery.stream.InstanceDiagnostics;
import io.holdfast.delivery.stream.WorkerSession;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.PhaseOneSlots;
import io.holdfast.rpc.v1.WorkerResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A connected instance of a service, and the use of its slots, some of which are reserved for phase 2. Thread-safe. */
final class ServiceInstance {

    private final WorkerSession session;
    private final String service;
    private final Map<String, List<String>> fencesByBranch = new HashMap<>();
    private final AtomicInteger phaseOneCalls = new AtomicInteger();
    private final Set<Attempt> repeatable = ConcurrentHashMap.newKeySet();
    private final int phaseOneSlots;
    private volatile boolean phaseTwoWaits;

    ServiceInstance(WorkerSession session) {
        this.session = session;
        this.service = session.hello().name();
        this.phaseOneSlots = PhaseOneSlots.of(session.hello().slots());
        session.hello().branches()
                .forEach(branch -> fencesByBranch.computeIfAbsent(branch.name(), name -> new ArrayList<>())
                        .add(branch.fence()));
        fencesByBranch.values().stream().filter(fences -> fences.size() > 1).forEach(fences -> fences.remove(""));
    }

    static boolean isPhaseOne(Operation operation) {
        return operation == Operation.TRY || operation == Operation.ACTION;
    }

    Principal principal() {
        return session.principal();
    }

    InstanceDiagnostics diagnostics() {
        return session.diagnostics();
    }

    String clientVersion() {
        return session.hello().clientVersion();
    }

    int callsInFlight() {
        return session.figures().taken();
    }

    /** Its capacity, which all its branches share; 0 while it accepts no calls. */
    int slots() {
        return isLive() ? session.hello().slots() : 0;
    }

    boolean uses(WorkerSession other) {
        return session == other;
    }

    /** The {@code holdfast.name} of its service. */
    String service() {
        return service;
    }

    /** Whether another service offers a branch of this name with other code, so that the two are not interchangeable. */
    boolean differsFrom(ServiceInstance other, String branchName) {
        if (service.equals(other.service)) {
            return false;
        }
        String own = session.hello().implementations().getOrDefault(branchName, "");
        String others = other.session.hello().implementations().getOrDefault(branchName, "");
        return !own.isEmpty() && !others.isEmpty() && !own.equals(others);
    }

    Set<String> branchNames() {
        return fencesByBranch.keySet();
    }

    /** The fences with which it offers a branch: usually one, which is empty if the branch has none. */
    List<String> fences(String branchName) {
        return fencesByBranch.getOrDefault(branchName, List.of());
    }

    /** The addresses that it serves, each with its fence and without. */
    Set<BranchAddress> addresses() {
        return session.hello().branches();
    }

    boolean isLive() {
        return session.isLive();
    }

    /** How many more calls of this operation it accepts. */
    int free(String branchName, Operation operation) {
        int inBatch = session.freeInBatch(branchName, operation);
        if (!isPhaseOne(operation)) {
            return inBatch + session.free();
        }
        return phaseTwoWaits ? 0 : inBatch + Math.max(0, Math.min(session.free(), phaseOneSlots - phaseOneCalls.get()));
    }

    /** While a phase-2 call waits for this instance, no Try or action gets a slot. */
    void phaseTwoWaits(boolean waits) {
        phaseTwoWaits = waits;
    }

    /**
     * Sends a call if a slot is free. Returns whether it was.
     *
     * @param isRepeatable whether the call counts as handed back if the stream ends without a response
     */
    boolean send(String branchName, Call call, boolean isRepeatable, CallListener listener) {
        if (session.giveToBatch(branchName, call, listener)) {
            return true;
        }
        boolean isPhaseOne = isPhaseOne(call.operation());
        if (isPhaseOne && phaseOneCalls.incrementAndGet() > phaseOneSlots || !session.take()) {
            release(isPhaseOne);
            return false;
        }
        Attempt attempt = new Attempt(isPhaseOne, isRepeatable, listener);
        if (isRepeatable) {
            repeatable.add(attempt);
        }
        session.give(call, attempt);
        return true;
    }

    private void release(boolean isPhaseOne) {
        if (isPhaseOne) {
            phaseOneCalls.decrementAndGet();
        }
    }

    /** Its stream has ended, so no more responses arrive. */
    void disconnected() {
        for (Attempt attempt : repeatable) {
            if (repeatable.remove(attempt)) {
                attempt.listener.ended(new Result.HandedBack());
            }
        }
    }

    private final class Attempt implements CallListener {

        private final boolean isPhaseOne;
        private final boolean isRepeatable;
        private final CallListener listener;

        Attempt(boolean isPhaseOne, boolean isRepeatable, CallListener listener) {
            this.isPhaseOne = isPhaseOne;
            this.isRepeatable = isRepeatable;
            this.listener = listener;
        }

        @Override
        public void answered(WorkerResult answer) {
            if (end()) {
                listener.answered(answer);
            }
        }

        @Override
        public void ended(Result result) {
            if (end()) {
                listener.ended(result);
            }
        }

        /** Returns whether the listener still waits for this attempt. */
        private boolean end() {
            release(isPhaseOne);
            return !isRepeatable || repeatable.remove(this);
        }
    }
}
