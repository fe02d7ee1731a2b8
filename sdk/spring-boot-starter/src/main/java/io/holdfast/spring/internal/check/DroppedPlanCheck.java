package io.holdfast.spring.internal.check;

import io.holdfast.client.Calls;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import io.holdfast.client.Plan;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.spring.internal.analysis.ClassCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.KotlinDetector;

/** Check K05 for Kotlin classes, which the Java compiler does not see: a statement makes a plan or message and drops it. */
public final class DroppedPlanCheck {

    static final String CODE = "K05";

    private static final Set<String> FACTORIES = names(Holdfast.class, Messages.class);
    private static final Set<String> PLANS = names(Calls.class, Plan.class, Message.class, Saga.class, Tcc.class);

    private DroppedPlanCheck() {
    }

    private static Set<String> names(Class<?>... types) {
        return Stream.of(types).map(Type::getInternalName).collect(Collectors.toSet());
    }

    public static List<String> mistakes(Class<?> type) {
        List<String> mistakes = new ArrayList<>();
        if (KotlinDetector.isKotlinType(type)) {
            ClassCode.read(type, ClassReader.SKIP_DEBUG, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                        String[] exceptions) {
                    return new Chains(() -> mistakes.add("[holdfast " + CODE + "] " + name
                            + " builds a transaction or message that never runs. Each call to Messages.then starts a"
                            + " new message: chain the calls, and end with send(), start() or run() ("
                            + type.getName() + ")"));
                }
            });
        }
        return mistakes;
    }

    /** Follows each chain of calls from its factory, until a variable, field or method takes the plan. */
    private static final class Chains extends MethodVisitor {

        private final Runnable onDropped;
        private final Set<Label> withPlan = new HashSet<>();
        private boolean isInChain;
        private boolean isPlanOnTop;
        /** Kotlin checks a copy of the result of a Java method for null. */
        private boolean isDuplicated;

        Chains(Runnable onDropped) {
            super(SpringAsmInfo.ASM_VERSION);
            this.onDropped = onDropped;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            Type result = Type.getReturnType(descriptor);
            if (isDuplicated && name.startsWith("checkNotNull")) {
                isInChain = true;
                isPlanOnTop = true;
                isDuplicated = false;
                return;
            }
            isDuplicated = false;
            if (FACTORIES.contains(owner)) {
                isInChain = result.getSort() == Type.OBJECT && PLANS.contains(result.getInternalName());
                isPlanOnTop = isInChain;
            } else if (PLANS.contains(owner)) {
                isInChain &= name.matches("then|and|gid|label|deadline|waitUpTo");
                isPlanOnTop = isInChain;
            } else {
                isInChain &= !isPlanOnTop && PLANS.stream().noneMatch(descriptor::contains);
                isPlanOnTop = false;
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (isPlanOnTop && opcode == Opcodes.POP) {
                onDropped.run();
            }
            boolean copiesPlan = isPlanOnTop && opcode == Opcodes.DUP;
            next(opcode == Opcodes.POP || opcode == Opcodes.DUP || opcode == Opcodes.ARETURN);
            isDuplicated = copiesPlan;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            next(opcode == Opcodes.ASTORE);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            next(opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            isPlanOnTop &= opcode == Opcodes.CHECKCAST;
        }

        /** The arms of a conditional statement share the instruction that drops their value. */
        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (isPlanOnTop && opcode == Opcodes.GOTO) {
                withPlan.add(target);
            }
            next(true);
        }

        @Override
        public void visitLabel(Label label) {
            isPlanOnTop |= withPlan.contains(label);
            isInChain |= isPlanOnTop;
        }

        private void next(boolean takesTop) {
            isDuplicated = false;
            isInChain &= !(isPlanOnTop && takesTop);
            isPlanOnTop = false;
        }
    }
}
