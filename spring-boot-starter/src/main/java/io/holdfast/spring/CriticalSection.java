package io.holdfast.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/** Collects the calls of one method from its first lock to its last unlock. */
final class CriticalSection {

    /** A lock, or a helper that manages locks. */
    private static final Pattern LOCK = Pattern.compile(".*(Lock|Mutex|Semaphore)[^.]*");
    private static final Pattern NAMED_AFTER_LOCK = Pattern.compile(".*[lL]ock.*");
    private static final Pattern ACQUIRING = Pattern
            .compile("(try)?([lL]ock|[aA]cquire|[oO]btain|getLock|[wW]riteLock)([A-Z$].*)?");
    private static final Pattern HANDLE = Pattern.compile(".*\\)L.*(Closeable|Handle|Held|Guard|Lease);");
    private static final Pattern RELEASING = Pattern.compile("(un[lL]ock|release)([A-Z$].*)?|close");

    private final Set<ClassCode.Member> locked;
    private final boolean isSynchronized;
    /** Since the last unlock. Each path out of a section has its own. */
    private final Set<ClassCode.Member> pending = new LinkedHashSet<>();
    private boolean hasLocked;
    /** The type that the last acquisition has returned, which may release the lock. */
    private String handle = "";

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
        boolean isLock = LOCK.matcher(call.owner()).matches() || NAMED_AFTER_LOCK.matcher(call.name()).matches();
        if (isSynchronized) {
            locked.add(call);
        } else if (isLock && (ACQUIRING.matcher(call.name()).matches() && !isView(call) || returnsHandle(call))) {
            enter();
            if (call.owner().equals(Semaphore.class.getName())) {
                pending.add(call);
            }
            handle = Type.getReturnType(call.signature().substring(call.name().length())).getClassName();
        } else if ((isLock || call.owner().equals(handle)) && RELEASING.matcher(call.name()).matches()) {
            exit();
        } else if (hasLocked) {
            pending.add(call);
        }
    }

    /** The locks of a {@code ReadWriteLock} have the names with which a {@code StampedLock} acquires. */
    private static boolean isView(ClassCode.Member call) {
        return call.owner().endsWith("ReadWriteLock");
    }

    /** Of a helper whose method has any name. */
    private static boolean returnsHandle(ClassCode.Member call) {
        return LOCK.matcher(call.owner()).matches() && HANDLE.matcher(call.signature()).matches();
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
