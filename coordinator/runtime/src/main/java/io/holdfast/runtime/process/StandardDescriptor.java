package io.holdfast.runtime.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Descriptor 1 or 2 of the process, for the one thread that writes to it and may block.
 * <p>
 * The virtual machine also writes to these descriptors: thread dumps, warnings, its log of garbage collections. It does so while all
 * threads are stopped, so a full pipe would stop the whole process. {@link #leaveToOthers} opens the pipe again in two modes: this object
 * keeps the blocking one, and the descriptor number gets one that refuses what does not fit.
 */
final class StandardDescriptor extends OutputStream {

    /** Values of Linux: {@code O_WRONLY | O_NONBLOCK | O_CLOEXEC}. */
    private static final int WRITE_WITHOUT_BLOCKING = 1 | 0x800 | 0x80000;
    private static final int TYPE_OF_FILE = 0xF000;
    private static final int PIPE = 0x1000;

    private final int number;
    private volatile OutputStream destination;

    /** @param number 1 or 2 */
    StandardDescriptor(int number) {
        this.number = number;
        this.destination = new FileOutputStream(number == 1 ? FileDescriptor.out : FileDescriptor.err);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[]{(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        destination.write(bytes, offset, length);
    }

    /** Makes other writers to this descriptor never block, if it is a pipe. Takes a quarter of a second of processor time. */
    void leaveToOthers() {
        Path path = Path.of("/proc/self/fd/" + number);
        try {
            if (Files.getAttribute(path, "unix:mode") instanceof Integer mode && (mode & TYPE_OF_FILE) == PIPE) {
                destination = apart(path);
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // Not Linux, or a pipe of another user: the log still works.
        }
    }

    /** Calls the C library, because Java can neither open a file in this mode nor replace a descriptor. */
    private OutputStream apart(Path path) throws IOException {
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            // This one first, because it fails at once if the pipe has no reader; opening the other one would wait.
            int refusing = (int) function(linker, "open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT)
                    .invokeExact(arena.allocateFrom(path.toString()), WRITE_WITHOUT_BLOCKING);
            if (refusing < 0) {
                throw new IOException(path + " cannot be reopened");
            }
            OutputStream blocking = new FileOutputStream(path.toFile());
            int unused = (int) function(linker, "dup2", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)
                    .invokeExact(refusing, number);
            int unusedToo = (int) function(linker, "close", ValueLayout.JAVA_INT).invokeExact(refusing);
            return blocking;
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("C functions never throw", e);
        }
    }

    private static MethodHandle function(Linker linker, String name, ValueLayout... parameters) {
        return linker.downcallHandle(linker.defaultLookup().find(name).orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
    }
}
