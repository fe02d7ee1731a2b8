package io.holdfast.spring.internal.analysis;

import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/** Forwards the instructions that follow a call, or those that follow its line if the call has another name there. */
final class InstructionsAfter extends MethodVisitor {

    private final ClassCode.Position position;
    private final MethodVisitor rest;
    private boolean isInLine;

    InstructionsAfter(ClassCode.Position position, MethodVisitor rest) {
        super(SpringAsmInfo.ASM_VERSION, position.line() < 0 ? rest : null);
        this.position = position;
        this.rest = rest;
    }

    @Override
    public void visitLineNumber(int line, Label start) {
        if (isInLine && line > position.line()) {
            mv = rest;
        }
        isInLine |= line == position.line();
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (isInLine && name.equals(position.callee())) {
            mv = rest;
        }
    }
}
