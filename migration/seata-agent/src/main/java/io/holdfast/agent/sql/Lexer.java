package io.holdfast.agent.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Iterates over the tokens of a text by the lexical rules of its database. Confined to its thread. */
public final class Lexer {

    /** The kinds of tokens. */
    public enum Kind {
        COMMENT,
        /** The start of a comment whose content MariaDB and MySQL execute. That content follows as tokens. */
        EXECUTABLE,
        STRING,
        /** A name. In MariaDB and MySQL, one in double quotes can be a string instead. */
        QUOTED,
        SPACE,
        /** A word, a number or a single symbol. */
        CODE
    }

    private static final String ESCAPED = "'(?:[^'\\\\]++|\\\\.|'')*+'";
    private static final String REST = "|(\\s++)|(\\d++\\.\\d*+|[\\w$\\P{ASCII}]++|.)";
    /** Each has one group per kind, in their order. */
    private static final Pattern MYSQL = Pattern
            .compile("(/\\*(?!M?!).*?\\*/|(?:#|--(?=\\s|$))[^\\n]*+)|(/\\*M?!\\d*+)|(" + ESCAPED
                    + ")|(`[^`]*+`|\"(?:[^\"\\\\]++|\\\\.|\"\")*+\")" + REST, Pattern.DOTALL);
    private static final Pattern POSTGRES = Pattern.compile("(/\\*|--[^\\r\\n]*+)|((?!))|([eE]" + ESCAPED
            + "|'(?:[^']++|'')*+'|\\$\\w*+\\$)|(\"[^\"]*+\")" + REST, Pattern.DOTALL);
    private static final Kind[] KINDS = Kind.values();

    private final String sql;
    private final Matcher token;
    private Kind kind = Kind.SPACE;
    private int start;
    private int end;

    public Lexer(String sql, boolean isPostgres) {
        this.sql = sql;
        token = (isPostgres ? POSTGRES : MYSQL).matcher(sql);
    }

    public boolean next() {
        start = end;
        if (!token.find(start)) {
            return false;
        }
        int group = 1;
        while (token.start(group) < 0) {
            group++;
        }
        kind = KINDS[group - 1];
        end = token.end();
        if (kind == Kind.COMMENT && text().equals("/*")) {
            skipNestedComment();
        } else if (kind == Kind.STRING && sql.charAt(start) == '$') {
            int closing = sql.indexOf(text(), end);
            end = closing < 0 ? sql.length() : closing + end - start;
        }
        return true;
    }

    public Kind kind() {
        return kind;
    }

    public String text() {
        return sql.substring(start, end);
    }

    /** Of a string. */
    String content() {
        String text = text();
        if (text.startsWith("$")) {
            String quote = text.substring(0, text.indexOf('$', 1) + 1);
            return text.replace(quote, "");
        }
        String content = text.substring(text.indexOf('\'') + 1, text.length() - 1).replace("''", "'");
        return text.startsWith("'") ? content : content.replace("\\'", "'").replaceAll("\\\\[nrt]", "\n");
    }

    private void skipNestedComment() {
        for (int depth = 1; depth > 0 && end < sql.length();) {
            int change = sql.startsWith("/*", end) ? 1 : sql.startsWith("*/", end) ? -1 : 0;
            depth += change;
            end += change == 0 ? 1 : 2;
        }
    }
}
