package io.holdfast.spring.internal.analysis;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** Collects the getters that a lambda calls, and the fields that it reads, directly on the objects that it has captured. */
final class CapturedUses extends MethodVisitor {

    private final Set<ClassCode.Member> uses;
    private final int firstSlot;
    private final int firstLocalSlot;
    /** Whether a captured object is on top of the stack. */
    private boolean isLoaded;

    private CapturedUses(int access, String descriptor, Set<ClassCode.Member> uses) {
        super(SpringAsmInfo.ASM_VERSION);
        this.uses = uses;
        firstSlot = (access & Opcodes.ACC_STATIC) == 0 ? 1 : 0;
        // That size includes this.
        firstLocalSlot = firstSlot + (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
    }

    static Set<ClassCode.Member> of(Class<?> owner, ClassCode.Member lambda) {
        Set<ClassCode.Member> uses = new HashSet<>();
        ClassCode.read(owner, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES,
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public @Nullable MethodVisitor visitMethod(int access, String name, String descriptor,
                            String generics, String[] exceptions) {
                        return lambda.signature().equals(name + descriptor)
                                ? new CapturedUses(access, descriptor, uses)
                                : null;
                    }
                });
        return uses;
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        isLoaded = opcode == Opcodes.ALOAD && variable >= firstSlot && variable < firstLocalSlot;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        use(opcode != Opcodes.INVOKESTATIC && descriptor.startsWith("()") && !descriptor.endsWith("V"), owner,
                name + descriptor);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        use(opcode == Opcodes.GETFIELD, owner, name);
    }

    private void use(boolean readsTop, String owner, String signature) {
        if (isLoaded && readsTop) {
            uses.add(new ClassCode.Member(owner.replace('/', '.'), signature, false));
        }
        isLoaded = false;
    }
}
