package io.holdfast.spring;

/** The application cannot start as it is put together. */
final class WrongSetupException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    /**
     * @param problem what is wrong, as a sentence
     * @param action  what to write instead, ready to paste
     */
    WrongSetupException(String problem, String action) {
        super(problem + " " + action);
        this.problem = problem;
        this.action = action;
    }

    String problem() {
        return problem;
    }

    String action() {
        return action;
    }
}
