package io.holdfast.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.asm.Opcodes;

/** Collects the calls of one method from its first lock to its last unlock. */
final class CriticalSection {

    private static final Set<String> ACQUIRING = Set.of("lock", "tryLock", "lockInterruptibly");

    private final Set<ClassCode.Member> locked;
    private final boolean isSynchronized;
    /** Since the last unlock. Each path out of a section has its own. */
    private final Set<ClassCode.Member> pending = new LinkedHashSet<>();
    private boolean hasLocked;

    /** @param locked receives the calls */
    CriticalSection(int access, Set<ClassCode.Member> locked) {
        this.locked = locked;
        isSynchronized = (access & Opcodes.ACC_SYNCHRONIZED) != 0;
    }

    void onInstruction(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            enter();
        } else if (opcode == Opcodes.MONITOREXIT) {
            exit();
        }
    }

    void onCall(ClassCode.Member call) {
        boolean isLock = call.owner().endsWith("Lock");
        if (isSynchronized) {
            locked.add(call);
        } else if (isLock && ACQUIRING.contains(call.name())) {
            enter();
        } else if (isLock && call.name().equals("unlock")) {
            exit();
        } else if (hasLocked) {
            pending.add(call);
        }
    }

    private void enter() {
        hasLocked = true;
        pending.clear();
    }

    private void exit() {
        locked.addAll(pending);
        pending.clear();
    }
}
