package io.holdfast.agent.machine;

import java.util.regex.Pattern;

/** The supported forms of expressions. The engine truncates some others, and evaluates them again for a compensation. */
enum MachineExpression {
    INPUT("\\$\\.VARIABLE|(?!\\s*[$#\\[])(?s:.*)", "$.[name], or a constant string or boolean"),
    OUTPUT("\\$\\.#root", "$.#root"),
    STATUS("#root *== *LITERAL|#root instanceof T\\(String\\)",
            "#root == true, false, null or 'text', and #root instanceof T(String)"),
    CONDITION("VARIABLE *[=!]= *LITERAL(?: *(?:&&|\\|\\|| and | or ) *VARIABLE *[=!]= *LITERAL)*+",
            "[name] == or != true, false, null or 'text', joined by && or ||");

    private final Pattern form;
    private final String allowed;

    MachineExpression(String form, String allowed) {
        this.form = Pattern.compile(form.replace("VARIABLE", "\\[(?:(?!(?i:true|false|null)])[A-Za-z_]\\w*|'\\w+')]")
                .replace("LITERAL", "(?:true|false|null|'[^'${}]*')"));
        this.allowed = allowed;
    }

    boolean matches(String text) {
        return form.matcher(text).matches();
    }

    String allowed() {
        return allowed;
    }
}
