package io.holdfast.spring.internal.analysis;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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

    private static final String MONITOR = "";

    private final Set<ClassCode.Member> locked;
    private final boolean isSynchronized;
    /** Since the last unlock. Each path out of a section has its own. */
    private final Set<ClassCode.Member> pending = new LinkedHashSet<>();
    private boolean hasLocked;
    /** The types whose locks are held, as far as the instructions show in their order. */
    private final List<String> holders = new ArrayList<>();
    /** The type that the last acquisition has returned, which may release the lock. */
    private String handle = "";

    /** @param locked receives the calls */
    CriticalSection(int access, Set<ClassCode.Member> locked) {
        this.locked = locked;
        isSynchronized = (access & Opcodes.ACC_SYNCHRONIZED) != 0;
    }

    void onInstruction(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            enter(MONITOR);
        } else if (opcode == Opcodes.MONITOREXIT) {
            exit(MONITOR);
        }
    }

    void onCall(ClassCode.Member call) {
        boolean isLock = LOCK.matcher(call.owner()).matches() || NAMED_AFTER_LOCK.matcher(call.name()).matches();
        if (isSynchronized) {
            locked.add(call);
        } else if (isLock && (ACQUIRING.matcher(call.name()).matches() && !isView(call) || returnsHandle(call))) {
            // Within a section it may be a business method, such as lockStock.
            boolean isPart = !holders.isEmpty() || call.owner().equals(Semaphore.class.getName());
            enter(call.owner());
            if (isPart) {
                pending.add(call);
            }
            handle = Type.getReturnType(call.signature().substring(call.name().length())).getClassName();
        } else if ((isLock || call.owner().equals(handle)) && RELEASING.matcher(call.name()).matches()) {
            if (holders.size() > 1
                    || !holders.isEmpty() && !holders.contains(call.owner()) && !call.owner().equals(handle)) {
                pending.add(call);
            }
            exit(call.owner().equals(handle) && !holders.isEmpty() ? holders.get(holders.size() - 1) : call.owner());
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

    private void enter(String holder) {
        if (holders.isEmpty()) {
            pending.clear();
        }
        hasLocked = true;
        holders.add(holder);
    }

    private void exit(String holder) {
        holders.remove(holder);
        locked.addAll(pending);
        pending.clear();
    }
}
