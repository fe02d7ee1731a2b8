package io.holdfast.client.internal.propagation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Kotlin functions in which a thread that waits in runBlocking is suspended. They are not on its stack: the thread is parked on its
 * coroutine, whose children know their callers. Uses reflection, because Kotlin is optional.
 */
final class SuspendedCalls {

    private static final String JOB = "kotlinx.coroutines.Job";
    private static final String FRAME = "kotlin.coroutines.jvm.internal.CoroutineStackFrame";

    /** The class file of a continuation and that of the class around it, one character for each byte. */
    private static final ClassValue<String> CODE = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return classFile(type, type.getName()) + classFile(type, type.getName().replaceFirst("\\$.*", ""));
        }
    };

    private SuspendedCalls() {
    }

    /**
     * Whether the thread waits, without carrying its transaction, in code that calls the function in which a coroutine is written. A function
     * that ends with {@code withContext} has no frame of its own, so the name is looked up in the code of the callers.
     */
    static boolean include(Thread waiting, String coroutine) {
        String[] parts = coroutine.split("\\$", -1);
        Object blocker = LockSupport.getBlocker(waiting);
        if (parts.length < 3 || blocker == null || !blocker.getClass().getName().endsWith(".BlockingCoroutine")) {
            return false;
        }
        String function = parts[parts.length - 2].matches("\\d+") ? parts[1] : parts[parts.length - 2];
        List<Class<?>> callers = new ArrayList<>();
        try {
            addCallers(blocker, callers);
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
        // A name in a class file follows its length.
        List<String> names = List.of((char) function.length() + function, "access$" + function, function + "$default");
        return callers.stream().map(CODE::get).anyMatch(code -> names.stream().anyMatch(code::contains));
    }

    private static void addCallers(Object job, List<Class<?>> callers) throws ReflectiveOperationException {
        if (String.valueOf(ask(job, "kotlin.coroutines.Continuation", "getContext")).contains("TransactionElement")) {
            return;
        }
        for (Object frame = ask(job, FRAME, "getCallerFrame"); frame != null; frame = ask(frame, FRAME,
                "getCallerFrame")) {
            callers.add(frame.getClass());
        }
        if (ask(ask(job, JOB, "getChildren"), "kotlin.sequences.Sequence",
                "iterator") instanceof Iterator<?> children) {
            while (children.hasNext()) {
                addCallers(children.next(), callers);
            }
        }
    }

    /** Null unless the value has the type. */
    private static @Nullable Object ask(@Nullable Object value, String type, String getter)
            throws ReflectiveOperationException {
        Class<?> declaring = Class.forName(type);
        return declaring.isInstance(value) ? declaring.getMethod(getter).invoke(value) : null;
    }

    private static String classFile(Class<?> beside, String name) {
        try (InputStream file = beside.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            return file == null || name.startsWith("kotlin")
                    ? ""
                    : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
