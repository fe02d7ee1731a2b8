package io.holdfast.spring.internal.analysis;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/** Finds the calls whose integer result a method returns unchanged, directly or through a variable. */
public final class ReturnedCalls extends MethodVisitor {

    private final Set<String> returned;
    private final Map<Integer, @Nullable String> variables = new HashMap<>();
    /** The signature of the call whose result is on top of the stack. */
    private @Nullable String top;

    private ReturnedCalls(Set<String> returned) {
        super(SpringAsmInfo.ASM_VERSION);
        this.returned = returned;
    }

    /**
     * The signatures of such calls, also in the methods that these lead to.
     *
     * @param types the classes that may declare the methods
     */
    public static Set<String> of(String signature, Set<Class<?>> types) {
        Set<String> returned = new HashSet<>(Set.of(signature));
        ClassVisitor methods = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {

            @Override
            public @Nullable MethodVisitor visitMethod(int access, String name, String descriptor, String generics,
                    String[] exceptions) {
                return returned.contains(name + descriptor) ? new ReturnedCalls(returned) : null;
            }
        };
        for (int known = 0; known < returned.size();) {
            known = returned.size();
            types.stream().flatMap(Supertypes::of).filter(ReachableCode::isApplication).distinct()
                    .forEach(type -> ClassCode.read(type, ClassReader.SKIP_FRAMES, methods));
        }
        return returned;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (!owner.startsWith("java/lang/") || !name.matches("valueOf|(int|long)Value")) {
            top = name + descriptor;
        }
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        if (opcode >= Opcodes.ISTORE) {
            variables.put(variable, top);
        }
        top = opcode >= Opcodes.ISTORE ? null : variables.get(variable);
    }

    @Override
    public void visitInsn(int opcode) {
        if (top != null && opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
            returned.add(top);
        }
        top = opcode == Opcodes.I2L ? top : null;
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        top = null;
    }
}
