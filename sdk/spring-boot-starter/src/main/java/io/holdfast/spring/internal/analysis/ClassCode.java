package io.holdfast.spring.internal.analysis;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/** Reads from class files which methods and fields a method uses. A class without a class file has no methods. For one thread. */
public final class ClassCode {

    /** A field or method that an instruction names; {@code signature} is the name, followed by the descriptor for a method. */
    public record Member(String owner, String signature, boolean isStatic) {

        /** Of a method. */
        public String name() {
            return signature.substring(0, signature.indexOf('('));
        }
    }

    /**
     * The body of a method.
     *
     * @param obtained the classes of its parameters, of the fields that it reads, and of what it casts or gets from calls
     * @param tasks    the lambdas that it passes to other methods
     * @param guarded  the calls whose exceptions it may catch
     * @param locked   the calls that it makes while it holds a monitor or lock
     * @param texts    its string constants
     * @param sequence its calls in the order of the code, with repetitions and without lambdas
     * @param assigned the fields that it writes
     * @param reused   the indexes in {@code sequence} of the calls after which it stores a variable that it reads repeatedly
     */
    public record Body(String name, Set<Member> calls, Set<Member> fields, Set<String> created, Set<String> obtained,
            List<Task> tasks, Set<Member> guarded, Set<Member> locked, Set<String> texts, List<Member> sequence,
            Set<Member> assigned, Set<Integer> reused) {

        Body with(Set<String> references) {
            return new Body(name, calls, fields, created, references, tasks, guarded, locked, texts, sequence, assigned,
                    reused);
        }

        /** A static method may get whatever its caller has. */
        Body calledBy(Body caller) {
            Set<String> references = new HashSet<>(obtained);
            references.addAll(caller.obtained);
            return with(references);
        }

        static Body empty(String name) {
            return new Body(name, new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>(),
                    new LinkedHashSet<>(),
                    new ArrayList<>(), new LinkedHashSet<>(), new LinkedHashSet<>(), new HashSet<>(),
                    new ArrayList<>(), new HashSet<>(), new HashSet<>());
        }

        /** The calls that it makes itself, not in the lambdas that it passes. */
        public Body withoutLambdas() {
            Body direct = empty(name).with(obtained);
            direct.calls.addAll(calls);
            tasks.forEach(task -> direct.calls.removeAll(task.entry().calls()));
            return direct;
        }

        /** The part of it that makes one call. */
        Body only(Member call) {
            Body part = empty(name).with(obtained);
            part.calls.add(call);
            return part;
        }

        /** The part of it that holds a lock. */
        Body criticalSection() {
            Body section = empty(name).with(obtained);
            section.calls.addAll(locked);
            return section;
        }
    }

    /**
     * The lambdas that a method passes in one call.
     *
     * @param handoff null unless the called method is known to run them on another thread
     * @param entry   calls the lambdas or creates the anonymous classes, and does nothing else. Empty if they are parameters
     * @param label   the text constant that is passed before them; null for none
     */
    public record Task(Member callee, @Nullable Handoff handoff, Body entry, @Nullable String label) {

        /** The lambdas of a Kotlin flow run where that is collected. */
        Task inFlow(Handoff collector) {
            return handoff == null && callee.owner().startsWith("kotlinx.coroutines.flow.")
                    ? new Task(callee, collector, entry, label)
                    : this;
        }

        /** A stream often creates the tasks that an executor takes as a collection. */
        Task collectedFor(Member invocation) {
            return handoff == null && callee.owner().startsWith("java.util.stream.") && callee.name().startsWith("map")
                    ? new Task(invocation, Handoff.TASK, entry, label)
                    : this;
        }

        /** Whether the lambdas are not written at the call. */
        public boolean isUnknown() {
            return entry.calls().isEmpty() && entry.created().isEmpty();
        }

        /** @param code of its class, which the lambdas reach */
        public boolean runsParameter(List<Body> code) {
            return isUnknown() || code.stream().flatMap(body -> body.calls().stream())
                    .anyMatch(call -> Handoff.isFunction(call.owner()));
        }

        /** An entry that calls only the first of them. */
        public Body firstLambda() {
            Body first = Body.empty("");
            entry.calls().stream().findFirst().ifPresent(first.calls()::add);
            return first;
        }

        /** An entry that calls only the last of them. */
        public Body lastLambda() {
            Body last = Body.empty("");
            entry.calls().stream().reduce((earlier, later) -> later).ifPresent(last.calls()::add);
            return last;
        }
    }

    /**
     * A call in a method.
     *
     * @param line negative if the class has no line numbers
     */
    record Position(Class<?> type, String signature, int line, String callee) {}

    private final @Nullable ClassLoader loader;
    private final Predicate<Member> excludesLambdas;
    private final Map<Class<?>, Map<String, Body>> classes = new HashMap<>();
    private final Map<String, Optional<Class<?>>> loaded = new HashMap<>();

    public ClassCode(@Nullable ClassLoader loader) {
        this(loader, callee -> false);
    }

    /** @param excludesLambdas selects the methods whose lambdas are left out of the body that passes them */
    ClassCode(@Nullable ClassLoader loader, Predicate<Member> excludesLambdas) {
        this.loader = loader;
        this.excludesLambdas = excludesLambdas;
    }

    public static String signature(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    public static void read(Class<?> type, int options, ClassVisitor visitor) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file != null) {
                new ClassReader(file).accept(visitor, options);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the class file of " + type.getName() + " cannot be read", e);
        }
    }

    /** The class with this name; null if it is not on the class path. */
    public @Nullable Class<?> load(String name) {
        return loaded.computeIfAbsent(name, missing -> {
            try {
                return Optional.of(Class.forName(name, false, loader));
            } catch (ClassNotFoundException | LinkageError e) {
                return Optional.empty();
            }
        }).orElse(null);
    }

    /** The methods that a class declares, by signature. */
    public Map<String, Body> methods(Class<?> type) {
        return classes.computeIfAbsent(type, this::parse);
    }

    /** The part of a method that follows a call. Without line numbers, that is all of it. */
    static Body after(Position position) {
        Body rest = Body.empty("");
        read(position.type(), ClassReader.SKIP_FRAMES, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                    String[] exceptions) {
                return position.signature().equals(name + descriptor)
                        ? new InstructionsAfter(position,
                                new Instructions(rest, new CriticalSection(access, rest.locked())))
                        : null;
            }
        });
        return rest;
    }

    /** Whether a call may have an instance of this class, or the class itself, as its receiver. */
    public boolean isOwn(Member call, Class<?> type) {
        Class<?> owner = load(call.owner());
        return owner != null && !owner.isInterface() && owner.isAssignableFrom(type);
    }

    /** These methods of a class, and the methods, lambdas and inner classes of the same class that they use. */
    public List<Body> closure(Class<?> type, Collection<String> signatures) {
        return closure(type,
                signatures.stream().flatMap(signature -> implementations(type, signature).stream()).toList(),
                new LinkedHashSet<>(signatures));
    }

    /** As {@link #closure(Class, Collection)}, for a task of one of its methods. */
    public List<Body> closure(Class<?> type, Task task) {
        return closure(type, task.entry());
    }

    /** As {@link #closure(Class, Collection)}, for a part of one of its methods. */
    List<Body> closure(Class<?> type, Body part) {
        return closure(type, List.of(part), new LinkedHashSet<>());
    }

    private List<Body> closure(Class<?> type, List<Body> entries, Set<String> seen) {
        List<Body> bodies = new ArrayList<>();
        Deque<Body> open = new ArrayDeque<>(entries);
        while (!open.isEmpty()) {
            Body body = open.remove();
            bodies.add(body);
            for (Member call : body.calls()) {
                if (isOwn(call, type) && seen.add(call.signature())) {
                    implementations(type, call.signature())
                            .forEach(called -> open.add(call.isStatic() ? called.calledBy(body) : called));
                }
            }
            for (Member field : body.fields()) {
                if (field.signature().endsWith("$delegate") && seen.add(field.signature())) {
                    // The initializer of a lazy property of Kotlin: a lambda, or the class of a function reference.
                    String initializer = field.signature().replace("$delegate", "_delegate$lambda");
                    methods(Objects.requireNonNullElse(load(field.owner()), type)).values().stream()
                            .filter(method -> method.name().startsWith(initializer))
                            .forEach(open::add);
                    Class<?> reference = load(field.owner() + "$" + field.signature().replace("$delegate", "$2"));
                    open.addAll(reference == null ? List.of() : methods(reference).values());
                }
            }
            for (String created : body.created()) {
                Class<?> inner = created.contains("$") && seen.add(created) ? load(created) : null;
                if (inner != null && (inner.isAnonymousClass() || inner.isLocalClass())) {
                    // A function reference of Kotlin casts its receiver, which is whatever its creator has.
                    boolean isReference = inner.getSuperclass().getName().matches("kotlin\\..*FunctionReference.*");
                    methods(inner).values()
                            .forEach(method -> open.add(isReference ? method.with(body.obtained()) : method));
                }
            }
        }
        return bodies;
    }

    /** Includes overridden methods, which the overriding one may call. */
    private List<Body> implementations(Class<?> type, String signature) {
        List<Class<?>> levels = new ArrayList<>(ClassUtils.getAllInterfacesForClassAsSet(type));
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            levels.add(level);
        }
        List<Body> bodies = new ArrayList<>();
        for (Class<?> level : levels) {
            Body body = level.getName().startsWith("java.") ? null : methods(level).get(signature);
            if (body != null) {
                bodies.add(body);
            }
        }
        return bodies;
    }

    private Map<String, Body> parse(Class<?> type) {
        Map<String, Body> methods = new LinkedHashMap<>();
        read(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                    String[] exceptions) {
                Body body = Body.empty(name);
                boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
                for (Type parameter : Type.getArgumentTypes(descriptor)) {
                    // Kotlin passes this to its lambdas and accessors.
                    if (!isStatic || !parameter.getClassName().equals(type.getName())) {
                        body.obtained().add(parameter.getClassName());
                    }
                }
                methods.put(name + descriptor, body);
                return new Instructions(body, new CriticalSection(access, body.locked()));
            }
        });
        for (Body body : methods.values()) {
            body.tasks().stream().filter(task -> excludesLambdas.test(task.callee())).forEach(task -> {
                body.calls().removeAll(task.entry().calls());
                body.created().removeAll(task.entry().created());
            });
        }
        return methods;
    }

    private static final class Instructions extends MethodVisitor {

        private final Body body;
        private final CriticalSection section;
        private final Handoff.Tracker handoffs = new Handoff.Tracker();
        /** The lambdas and anonymous classes that no call has taken yet. */
        private Body pending = Body.empty("");
        /** The text constant that no call has taken yet. */
        private @Nullable String label;
        /** The last constant, if that was a small number. */
        private int number;

        /** How many try blocks begin at a label, less those that end there. */
        private final Map<Label, Integer> handlers = new HashMap<>();
        private int openHandlers;

        /** The variables that hold {@code this}. Kotlin's inline functions copy and cast it. */
        private final Set<Integer> aliases = new HashSet<>(Set.of(0));
        /** By local variable, the last call before it was stored. */
        private final Map<Integer, Integer> sources = new HashMap<>();
        private final Set<Integer> readVariables = new HashSet<>();
        private boolean isThisOnTop;

        Instructions(Body body, CriticalSection section) {
            super(SpringAsmInfo.ASM_VERSION);
            this.body = body;
            this.section = section;
        }

        @Override
        public void visitInsn(int opcode) {
            section.onInstruction(opcode);
            number = opcode - Opcodes.ICONST_0;
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            number = operand;
        }

        @Override
        public void visitLdcInsn(Object constant) {
            if (constant instanceof String text) {
                label = text;
                body.texts().add(text);
            }
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            if (opcode >= Opcodes.ISTORE) {
                sources.put(variable, body.sequence().size() - 1);
                readVariables.remove(variable);
            } else if (!readVariables.add(variable)) {
                body.reused().add(sources.getOrDefault(variable, -1));
            }
            if (opcode == Opcodes.ASTORE && isThisOnTop) {
                aliases.add(variable);
            } else if (opcode == Opcodes.ASTORE) {
                aliases.remove(variable);
            }
            isThisOnTop = opcode == Opcodes.ALOAD && aliases.contains(variable);
        }

        private static String className(String internalName) {
            return internalName.replace('/', '.');
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String exception) {
            // A finally block has no type.
            if (exception != null) {
                handlers.merge(start, 1, Integer::sum);
                handlers.merge(end, -1, Integer::sum);
            }
        }

        @Override
        public void visitLabel(Label label) {
            openHandlers += handlers.getOrDefault(label, 0);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            isThisOnTop = false;
            if (!name.equals("<init>")) {
                Member callee = new Member(className(owner), name + descriptor, opcode == Opcodes.INVOKESTATIC);
                body.calls().add(callee);
                body.sequence().add(callee);
                section.onCall(callee);
                IsolationConstants.inlinedConstant(callee, number, label).ifPresent(body.fields()::add);
                if (openHandlers > 0) {
                    body.guarded().add(callee);
                }
                body.obtained().add(Type.getReturnType(descriptor).getClassName());
                Handoff handoff = handoffs.onCall(className(owner), name,
                        Type.getReturnType(descriptor).getClassName());
                // Other calls may compute the remaining arguments, such as the executor.
                boolean takesTasks = handoff == Handoff.TASK && name.startsWith("invoke");
                if (takesTasks) {
                    body.tasks().replaceAll(task -> task.collectedFor(callee));
                }
                if (Handoff.takesFunction(descriptor) || handoff == Handoff.THREAD || takesTasks) {
                    body.tasks().add(new Task(callee, handoff, pending, label));
                    pending = Body.empty("");
                } else if (handoff != null && callee.name().matches("as(Flux|Publisher).*")) {
                    body.tasks().replaceAll(task -> task.inFlow(handoff));
                }
                // A bound method reference checks its receiver.
                label = name.equals("requireNonNull") ? label : null;
                skipContinuationBefore(Type.getReturnType(descriptor));
            }
        }

        /** A suspending function first creates its own continuation, which is no task. */
        private void skipContinuationBefore(Type value) {
            if (CoroutineBuilders.isArgument(value.getClassName())) {
                pending = Body.empty("");
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            label = name.startsWith("makeConcat") ? null : label;
            for (Object argument : arguments) {
                if (argument instanceof String concatenation) {
                    body.texts().add(concatenation);
                } else if (argument instanceof Handle target && target.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                    Member lambda = new Member(className(target.getOwner()), target.getName() + target.getDesc(),
                            target.getTag() == Opcodes.H_INVOKESTATIC);
                    body.calls().add(lambda);
                    section.onCall(lambda);
                    // The method references in a wrapper of MyBatis-Plus only name columns, and no later call takes them.
                    if (!descriptor.endsWith("/SFunction;")) {
                        pending.calls().add(lambda);
                    }
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            Member field = new Member(className(owner), name,
                    opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC);
            body.fields().add(field);
            if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
                body.assigned().add(field);
            }
            handoffs.onField(name, Type.getType(descriptor).getClassName());
            skipContinuationBefore(Type.getType(descriptor));
            isThisOnTop = name.startsWith("this$");
            if (!isThisOnTop) {
                body.obtained().add(Type.getType(descriptor).getClassName());
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
                body.created().add(className(type));
                pending.created().add(className(type));
            } else if (opcode == Opcodes.CHECKCAST) {
                handoffs.onCast(className(type));
                if (!isThisOnTop) {
                    body.obtained().add(className(type));
                }
            }
        }
    }
}
