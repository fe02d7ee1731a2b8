package io.holdfast.spring;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/** What the application does with the result of the library call that this thread is in, according to its class files. */
enum ResultUse {
    DISCARDED, RETURNED, EXAMINED;

    /** False if that is not known. Reads class files, so it is for rare events. */
    static boolean isExamined() {
        List<StackFrame> stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.toList());
        int entry = 0;
        while (entry < stack.size() && !Proxy.isProxyClass(stack.get(entry).getDeclaringClass())) {
            entry++;
        }
        boolean isExamined = false;
        for (int i = entry + 1; i < stack.size(); i++) {
            Class<?> type = stack.get(i).getDeclaringClass();
            if (!ReachableCode.isLibrary(type) && !Proxy.isProxyClass(type) && !type.getName().contains("$$")) {
                Set<ResultUse> uses = in(stack.get(i), stack.get(i - 1).getMethodName());
                if (uses.isEmpty() || uses.contains(DISCARDED)) {
                    return isExamined && uses.isEmpty();
                }
                isExamined |= uses.contains(EXAMINED);
                // A helper such as "return count > 0" leaves the decision to its caller.
                if (isExamined && !stack.get(i).getDescriptor().endsWith(")Z")) {
                    return true;
                }
            }
        }
        return isExamined;
    }

    /** Of the calls with that name in the line of the frame. */
    private static Set<ResultUse> in(StackFrame frame, String callee) {
        Set<ResultUse> uses = EnumSet.noneOf(ResultUse.class);
        ClassCode.read(frame.getDeclaringClass(), ClassReader.SKIP_FRAMES, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                    String[] exceptions) {
                return new Calls(name.equals(frame.getMethodName()) ? callee : "", frame.getLineNumber(), uses);
            }
        });
        return uses;
    }

    private static final class Calls extends MethodVisitor {

        private final String callee;
        private final int line;
        private final Set<ResultUse> uses;
        private boolean isInLine;
        private boolean hasResult;
        /** The local variable that has taken the result; negative for none. */
        private int holder = -1;
        private final Set<Integer> read = new HashSet<>();

        Calls(String callee, int line, Set<ResultUse> uses) {
            super(SpringAsmInfo.ASM_VERSION);
            this.callee = callee;
            this.line = line;
            this.uses = uses;
            isInLine = line < 0;
        }

        @Override
        public void visitLineNumber(int number, Label start) {
            isInLine = number == line;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (owner.matches("java/lang/(Integer|Boolean)") && name.matches("valueOf|intValue|booleanValue")) {
                return;
            }
            next(EXAMINED);
            hasResult = isInLine && name.equals(callee) && (descriptor.endsWith(")I") || descriptor.endsWith(")Z"));
        }

        @Override
        public void visitInsn(int opcode) {
            next(opcode == Opcodes.POP
                    ? DISCARDED
                    : opcode == Opcodes.IRETURN || opcode == Opcodes.ARETURN ? RETURNED : EXAMINED);
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            if (hasResult && (opcode == Opcodes.ISTORE || opcode == Opcodes.ASTORE) && !read.contains(variable)) {
                holder = variable;
                hasResult = false;
                return;
            }
            // A loop may read its variable before the call.
            next(EXAMINED);
            if (opcode == Opcodes.ILOAD || opcode == Opcodes.ALOAD) {
                read.add(variable);
                hasResult = variable == holder;
            }
        }

        @Override
        public void visitEnd() {
            if (holder >= 0 && !read.contains(holder)) {
                uses.add(DISCARDED);
            }
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            next(opcode == Opcodes.GOTO ? DISCARDED : EXAMINED);
        }

        private void next(ResultUse use) {
            if (hasResult) {
                uses.add(use);
            }
            hasResult = false;
        }
    }
}
