package io.holdfast.cli.tx;

import java.io.Console;

/** Asks the operator at the terminal. */
interface Prompt {

    /** Whether there is a terminal. */
    boolean isAvailable();

    /** The answer without surrounding blanks; empty if there was none. */
    String ask(String question);

    static Prompt ofTerminal() {
        return new Prompt() {
            @Override
            public boolean isAvailable() {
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
