package io.holdfast.client.internal.workflow;

/** Refuses changes to what a step or undo has captured from its workflow, which a replay would not repeat. */
record StepVariables(CapturedState state) {

    void requireUnchanged(String subject, String name) {
        Object changed = state.changed();
        if (changed != null) {
            throw new IllegalStateException(subject + " \"" + name + "\" changes a variable or object of its"
                    + " workflow (" + simpleName(changed) + "). A replay skips the step and would miss the"
                    + " change. Load or create the object in the step, and return the values that later steps"
                    + " need");
        }
    }

    /** An undo sees the last values of what it has captured. */
    void requireNotOverwritten(String name, StepVariables ofStep) {
        Object overwritten = state.overwritten(ofStep.state);
        if (overwritten != null) {
            throw new IllegalStateException("the undo of step \"" + name + "\" has captured a variable or object ("
                    + simpleName(overwritten) + ") that has changed since the step, and could revert another value."
                    + " Copy what it needs into constants before the step");
        }
    }

    private static String simpleName(Object value) {
        if (value.getClass().getName().startsWith("kotlin.jvm.internal.Ref$")) {
            return "a local var";
        }
        if (value.getClass().getName().startsWith("com.baomidou.mybatisplus.core.conditions.")) {
            return "a wrapper of MyBatis-Plus";
        }
        return value.getClass().isArray()
                ? "an array"
                : value.getClass().getName().replaceFirst(".*[.$](?=\\p{L})", "");
    }
}
