package io.holdfast.cli.operator;

import java.io.Console;

/** Asks the operator at the terminal. */
interface Prompt {

    /** Whether there is a terminal. */
    boolean isThere();

    /** The answer without surrounding blanks; empty if there was none. */
    String ask(String question);

    static Prompt ofTerminal() {
        return new Prompt() {
            @Override
            public boolean isThere() {
                Console console = System.console();
                return console != null && console.isTerminal();
            }

            @Override
            public String ask(String question) {
                Console console = System.console();
                String typed = console == null ? null : console.readLine("%s", question);
                return typed == null ? "" : typed.strip();
            }
        };
    }
}
