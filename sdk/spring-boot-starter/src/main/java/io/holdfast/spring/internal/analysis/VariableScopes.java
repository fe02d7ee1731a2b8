package io.holdfast.spring.internal.analysis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/** Reads where the local variables of one method end, after which others reuse their slots. A place is the number of labels up to it. */
final class VariableScopes extends MethodVisitor {

    private record Range(int slot, String name, int start, int end) {}

    private final Map<Label, Integer> places = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();

    VariableScopes() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    @Override
    public void visitLabel(Label label) {
        places.put(label, places.size() + 1);
    }

    @Override
    public void visitLocalVariable(String name, String descriptor, String generics, Label start, Label end, int slot) {
        ranges.add(new Range(slot, name, places.getOrDefault(start, 0), places.getOrDefault(end, Integer.MAX_VALUE)));
    }

    /** A variable that several branches assign has several ranges. Always false without debug information. */
    boolean ends(int slot, int place) {
        return ranges.stream().filter(range -> range.slot() == slot && range.end() == place)
                .anyMatch(range -> ranges.stream().noneMatch(
                        later -> later.slot() == slot && later.name().equals(range.name()) && later.end() > place));
    }

    /** Whether a variable begins in a slot that was assigned outside any range: a variable that is declared last in its block has none. */
    boolean replacesUnnamed(int slot, int assignedAt, int place) {
        List<Range> ofSlot = ranges.stream().filter(range -> range.slot() == slot).toList();
        return ofSlot.stream().anyMatch(range -> range.start() == place)
                && ofSlot.stream().noneMatch(range -> range.start() <= assignedAt + 1 && assignedAt < range.end());
    }
}
