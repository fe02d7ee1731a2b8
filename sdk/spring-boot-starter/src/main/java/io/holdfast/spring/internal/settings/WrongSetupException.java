package io.holdfast.spring.internal.settings;

/** The application cannot start as it is put together. */
public final class WrongSetupException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    /**
     * @param problem what is wrong, as a sentence
     * @param action  what to write instead, ready to paste
     */
    public WrongSetupException(String problem, String action) {
        super(problem + " " + action);
        this.problem = problem;
        this.action = action;
    }

    public String problem() {
        return problem;
    }

    public String action() {
        return action;
    }
}
