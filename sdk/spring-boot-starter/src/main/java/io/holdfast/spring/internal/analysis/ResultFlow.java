package io.holdfast.spring.internal.analysis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/**
 * Follows the value that a call returns through the instructions of one method, and collects its uses. Whatever a statement
 * computes from it counts as that result, until the statement returns, stores, tests or drops it.
 */
final class ResultFlow extends MethodVisitor {

    /** The descriptors of methods that return a count or a boolean. */
    static final Pattern COUNT = Pattern.compile(".*\\)(I|Z|Ljava/lang/(Integer|Boolean);)");
    static final Pattern OBJECT = Pattern.compile(".*\\)L.*");

    private static final Pattern LOGGER = Pattern.compile("java/io/PrintStream|.*[/$](K?Logger|Log)");
    private static final Pattern COLLECTING = Pattern.compile("java/util/.*\\.(add|put|offer|merge|set).*");

    /** Where the result is. A comparison such as {@code count > 0} compiles to a jump, a constant, a goto and another constant. */
    private enum Position {
        ABSENT, ON_STACK, AFTER_JUMP, AFTER_FIRST_CONSTANT, AFTER_GOTO
    }

    /** A jump that depends on a variable. */
    private record Test(int assignedAt, int testedAt) {}

    private final String callee;
    private final Pattern descriptors;
    private final int line;
    private final VariableScopes scopes;
    private final Set<ResultUse> uses;
    /** The local variables that have taken the result, with the place where they did. */
    private final Map<Integer, Integer> holders = new HashMap<>();
    /** Those of them that no other path can have assigned since. */
    private final Set<Integer> current = new HashSet<>();
    /** The labels so far. Their number is the place in the method. */
    private final Map<Label, Integer> places = new HashMap<>();
    private final Map<Integer, Integer> assignedAt = new HashMap<>();
    private final Map<Integer, Test> tests = new HashMap<>();
    /** Earlier tests of the holders, which examine the result if a loop returns to them. */
    private final List<Test> earlierTests = new ArrayList<>();
    private int lastLoaded = -1;
    private boolean isInLine;
    private Position position = Position.ABSENT;

    /** @param line that of the call; negative if it is unknown */
    ResultFlow(String callee, Pattern descriptors, int line, VariableScopes scopes, Set<ResultUse> uses) {
        super(SpringAsmInfo.ASM_VERSION);
        this.callee = callee;
        this.descriptors = descriptors;
        this.line = line;
        this.scopes = scopes;
        this.uses = uses;
        isInLine = line < 0;
    }

    @Override
    public void visitLabel(Label label) {
        places.put(label, places.size() + 1);
        holders.entrySet().removeIf(holder -> scopes.ends(holder.getKey(), places.size())
                || scopes.replacesUnnamed(holder.getKey(), holder.getValue(), places.size()));
    }

    @Override
    public void visitLineNumber(int number, Label start) {
        isInLine = number == line;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (COLLECTING.matcher(owner + "." + name).matches()) {
            use(ResultUse.EXAMINED);
        } else if (LOGGER.matcher(owner).matches()
                || descriptor.endsWith(")V") && !name.equals("<init>") && !owner.startsWith("kotlin/")) {
            // A method that objects to the result throws, so one that returns has decided nothing.
            use(ResultUse.STORED);
        } else {
            compute();
        }
        if (isInLine && name.equals(callee) && descriptors.matcher(descriptor).matches()) {
            position = Position.ON_STACK;
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.ICONST_0 || opcode == Opcodes.ICONST_1) {
            position = switch (position) {
                case AFTER_JUMP -> Position.AFTER_FIRST_CONSTANT;
                case AFTER_GOTO -> Position.ON_STACK;
                default -> position;
            };
        } else if (opcode == Opcodes.POP) {
            use(ResultUse.DISCARDED);
        } else if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
            use(ResultUse.RETURNED);
        } else if (opcode == Opcodes.IASTORE || opcode == Opcodes.BASTORE || opcode == Opcodes.ATHROW
                || opcode == Opcodes.RETURN) {
            use(ResultUse.EXAMINED);
        } else {
            compute();
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
            use(ResultUse.EXAMINED);
        }
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        compute();
        if (opcode < Opcodes.ISTORE) {
            lastLoaded = variable;
            position = holders.containsKey(variable) ? Position.ON_STACK : position;
            return;
        }
        if (position == Position.ON_STACK) {
            holders.put(variable, places.size());
            current.add(variable);
            Stream.ofNullable(tests.get(variable)).forEach(earlierTests::add);
            use(ResultUse.STORED);
        } else if (current.remove(variable)) {
            holders.remove(variable);
        }
        assignedAt.put(variable, places.size());
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        current.clear();
        if (opcode != Opcodes.GOTO) {
            tests.put(lastLoaded, new Test(assignedAt.getOrDefault(lastLoaded, 0), places.size()));
        }
        int start = places.getOrDefault(target, 0);
        if (earlierTests.stream().anyMatch(test -> test.assignedAt() < start && start <= test.testedAt())) {
            uses.add(ResultUse.EXAMINED);
        }
        if (opcode != Opcodes.GOTO && position == Position.ON_STACK) {
            position = Position.AFTER_JUMP;
        } else if (opcode == Opcodes.GOTO && position == Position.AFTER_FIRST_CONSTANT) {
            position = Position.AFTER_GOTO;
        } else {
            use(ResultUse.DISCARDED);
        }
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... targets) {
        use(ResultUse.EXAMINED);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] targets) {
        use(ResultUse.EXAMINED);
    }

    /** For an instruction that leaves the result in its statement. */
    private void compute() {
        if (position != Position.ON_STACK) {
            use(ResultUse.EXAMINED);
        }
    }

    /** A jump that turns out to be no comparison is a decision. */
    private void use(ResultUse use) {
        if (position != Position.ABSENT) {
            uses.add(position == Position.ON_STACK ? use : ResultUse.EXAMINED);
        }
        position = Position.ABSENT;
    }
}
