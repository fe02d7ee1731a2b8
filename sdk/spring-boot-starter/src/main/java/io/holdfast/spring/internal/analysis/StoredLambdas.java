package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Finds the code of a lambda or method reference that a bean holds. Its class does not name that, so each one counts that has the same
 * interface and captured types, and that its declaring class creates at start-up. For one use.
 */
final class StoredLambdas extends ClassVisitor {

    private static final Pattern INITIALIZER = Pattern
            .compile("<(cl)?init>|afterPropertiesSet|afterSingletonsInstantiated");
    private static final Pattern AT_START_UP = Pattern.compile(".*/(PostConstruct|Bean|Autowired);");

    private final String host;
    private final Set<String> factories = new HashSet<>();
    private final Deque<String> initializers = new ArrayDeque<>();
    /** By the signatures of the methods. */
    private final Map<String, List<String>> ownCalls = new HashMap<>();
    private final Map<String, List<ClassCode.Member>> created = new HashMap<>();

    private StoredLambdas(Class<?> host, Class<?> lambda) {
        super(SpringAsmInfo.ASM_VERSION);
        this.host = Type.getInternalName(host);
        Type[] captured = Stream.of(lambda.getDeclaredFields()).map(Field::getType).map(Type::getType)
                .toArray(Type[]::new);
        Stream.of(lambda.getInterfaces())
                .forEach(function -> factories.add(Type.getMethodDescriptor(Type.getType(function), captured)));
    }

    /** The methods that an instance of a hidden class may run. */
    static List<ClassCode.Member> targetsOf(Class<?> lambda, ClassCode code) {
        Class<?> host = code.load(lambda.getName().replaceFirst("\\$\\$Lambda.*", ""));
        if (host == null) {
            return List.of();
        }
        StoredLambdas finder = new StoredLambdas(host, lambda);
        ClassCode.read(host, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES, finder);
        return finder.createdAtStartUp();
    }

    private List<ClassCode.Member> createdAtStartUp() {
        List<ClassCode.Member> targets = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (String method = initializers.poll(); method != null; method = initializers.poll()) {
            if (seen.add(method)) {
                targets.addAll(created.getOrDefault(method, List.of()));
                initializers.addAll(ownCalls.getOrDefault(method, List.of()));
            }
        }
        return targets;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String generics, String[] exceptions) {
        if (INITIALIZER.matcher(name).matches()) {
            initializers.add(name + descriptor);
        }
        return new Instructions(name + descriptor);
    }

    private final class Instructions extends MethodVisitor {

        private final String method;

        Instructions(String method) {
            super(SpringAsmInfo.ASM_VERSION);
            this.method = method;
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String type, boolean isVisible) {
            if (AT_START_UP.matcher(type).matches()) {
                initializers.add(method);
            }
            return null;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (owner.equals(host)) {
                ownCalls.computeIfAbsent(method, key -> new ArrayList<>()).add(name + descriptor);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (factories.contains(descriptor) && argument instanceof Handle target
                        && target.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                    created.computeIfAbsent(method, key -> new ArrayList<>())
                            .add(new ClassCode.Member(target.getOwner().replace('/', '.'),
                                    target.getName() + target.getDesc(), target.getTag() == Opcodes.H_INVOKESTATIC));
                }
            }
        }
    }
}
