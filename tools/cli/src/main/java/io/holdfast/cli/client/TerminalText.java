package io.holdfast.cli.client;

import io.holdfast.runtime.process.ShellText;

/** Makes external text safe for a terminal and for a shell command, by the same rules as the server's health report. */
public final class TerminalText {

    private TerminalText() {
    }

    /** See {@link ShellText#quoted}. */
    public static String quoted(String text) {
        return ShellText.quoted(text);
    }

    /** See {@link ShellText#argument}. */
    public static String argument(String word) {
        return ShellText.argument(word);
    }

    /** See {@link ShellText#oneLine}. */
    public static String oneLine(String text) {
        return ShellText.oneLine(text);
    }
}
