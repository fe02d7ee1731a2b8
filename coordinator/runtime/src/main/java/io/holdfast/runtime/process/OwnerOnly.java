package io.holdfast.runtime.process;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps data, logs and backups readable only for the user of the process: they contain what callers send to
 * participants.
 */
public final class OwnerOnly {

    /** Permissions that new files and directories do not get: all of the group and of others. */
    private static final int UMASK = 0077;
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Pattern HAS_UMASK = Pattern.compile("(?m)^Umask:\\s*0077$");
    private static final Set<PosixFilePermission> OTHERS = EnumSet.of(PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_EXECUTE);

    private OwnerOnly() {
    }

    /**
     * Files that this process creates from now on have the mode 0600 and directories 0700, whatever its umask was. This
     * also holds for its children, and for libraries that create files without Java: hence a umask instead of a mode
     * for each file. Does nothing on platforms without a umask.
     */
    public static void fromNowOn() {
        // The first call to C takes Java a fifth of a second. The launcher and the systemd unit have already set the
        // mask.
        if (!hasUmask()) {
            setUmask();
        }
    }

    private static boolean hasUmask() {
        try {
            return HAS_UMASK.matcher(Files.readString(STATUS, StandardCharsets.ISO_8859_1)).find();
        } catch (IOException e) {
            return false;
        }
    }

    private static void setUmask() {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> umask = linker.defaultLookup().find("umask");
        if (umask.isPresent()) {
            MethodHandle call = linker.downcallHandle(umask.get(),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            try {
                int unused = (int) call.invokeExact(UMASK);
            } catch (Throwable e) {
                throw new IllegalStateException("umask never fails", e);
            }
        }
    }

    /**
     * A warning for the operator if others can read a directory; empty if they cannot, or if the file system has no
     * modes.
     */
    public static Optional<String> warningAbout(Path directory) throws IOException {
        Set<PosixFilePermission> mode;
        try {
            mode = Files.getPosixFilePermissions(directory);
        } catch (UnsupportedOperationException e) {
            return Optional.empty();
        }
        return mode.stream().noneMatch(OTHERS::contains)
                ? Optional.empty()
                : Optional.of("other users of this machine can read the directory " + directory + " ("
                        + PosixFilePermissions.toString(mode) + "); restrict access with chmod -R go= " + directory);
    }
}
