package io.holdfast.spring;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** Follows the number or boolean that a call returns through the instructions of one method, and collects its uses. */
final class ResultFlow extends MethodVisitor {

    private static final Pattern LOGGER = Pattern.compile("java/io/PrintStream|.*[/$](K?Logger|Log)");

    /** Where the result is. A comparison such as {@code count > 0} compiles to a jump, a constant, a goto and another constant. */
    private enum Position {
        ABSENT, ON_STACK, AFTER_JUMP, AFTER_FIRST_CONSTANT, AFTER_GOTO
    }

    private final String callee;
    private final int line;
    private final Set<ResultUse> uses;
    private final Set<Integer> read = new HashSet<>();
    private boolean isInLine;
    private Position position = Position.ABSENT;
    /** The local variable that has taken the result; negative for none. */
    private int holder = -1;
    private boolean isOperandInLine;
    private boolean isLoggingLine;

    /** @param line that of the call; negative if it is unknown */
    ResultFlow(String callee, int line, Set<ResultUse> uses) {
        super(SpringAsmInfo.ASM_VERSION);
        this.callee = callee;
        this.line = line;
        this.uses = uses;
        isInLine = line < 0;
    }

    @Override
    public void visitLineNumber(int number, Label start) {
        endLine();
        isInLine = number == line;
    }

    private void endLine() {
        if (isOperandInLine) {
            uses.add(isLoggingLine ? ResultUse.LOGGED : ResultUse.EXAMINED);
        }
        isOperandInLine = false;
        isLoggingLine = false;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        isLoggingLine |= LOGGER.matcher(owner).matches();
        if (position == Position.ON_STACK && isConversion(owner, name, descriptor)) {
            return;
        }
        useAsOperand();
        if (isInLine && name.equals(callee) && (descriptor.endsWith(")I") || descriptor.endsWith(")Z"))) {
            position = Position.ON_STACK;
        }
    }

    /** Boxing, or a function of the count alone, such as one that wraps it in a response. */
    private static boolean isConversion(String owner, String name, String descriptor) {
        return owner.startsWith("java/")
                ? owner.matches("java/lang/(Integer|Boolean)") && name.matches("valueOf|intValue|booleanValue")
                : Type.getArgumentTypes(descriptor).length == 1 && !descriptor.endsWith(")V");
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        useAsOperand();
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
        } else if (opcode == Opcodes.IRETURN || opcode == Opcodes.ARETURN) {
            use(ResultUse.RETURNED);
        } else {
            useAsOperand();
        }
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        // A loop may read its variable before the call.
        if (position == Position.ON_STACK && (opcode == Opcodes.ISTORE || opcode == Opcodes.ASTORE)
                && !read.contains(variable) && holder < 0) {
            holder = variable;
            position = Position.ABSENT;
            return;
        }
        useAsOperand();
        if (opcode == Opcodes.ILOAD || opcode == Opcodes.ALOAD) {
            read.add(variable);
            position = variable == holder ? Position.ON_STACK : Position.ABSENT;
        }
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        if (opcode != Opcodes.GOTO && position == Position.ON_STACK) {
            position = Position.AFTER_JUMP;
        } else if (opcode == Opcodes.GOTO && position == Position.AFTER_FIRST_CONSTANT) {
            position = Position.AFTER_GOTO;
        } else {
            use(ResultUse.DISCARDED);
        }
    }

    @Override
    public void visitEnd() {
        endLine();
        if (holder >= 0 && !read.contains(holder)) {
            uses.add(ResultUse.DISCARDED);
        }
    }

    private void useAsOperand() {
        if (position == Position.ON_STACK) {
            isOperandInLine = true;
            position = Position.ABSENT;
        }
        use(ResultUse.EXAMINED);
    }

    /** A jump that turns out to be no comparison is a decision. */
    private void use(ResultUse use) {
        if (position != Position.ABSENT) {
            uses.add(position == Position.ON_STACK ? use : ResultUse.EXAMINED);
        }
        position = Position.ABSENT;
    }
}
