package io.holdfast.agent.statement;

import io.holdfast.agent.sql.Lexer;
import java.util.Locale;

/** A statement without its comments, read by the lexical rules of its database, which the parser does not know. Immutable. */
final class SqlText {

    private static final int MAX_SUMMARY_CHARS = 200;

    /** For the parser. A string whose value depends on the dialect is replaced by a function call. */
    final String standard;
    /** In lower case, without the contents of strings and quoted names. */
    final String keywords;
    /** In lower case, without the contents of strings. */
    private final String names;
    /** Whether a comment is executable or nested. */
    final boolean hasActiveComment;

    SqlText(String sql, boolean isPostgres) {
        StringBuilder parsed = new StringBuilder();
        StringBuilder named = new StringBuilder();
        boolean isActive = false;
        for (Lexer lexer = new Lexer(sql, isPostgres); lexer.next();) {
            String text = lexer.text();
            Lexer.Kind kind = lexer.kind();
            if (kind == Lexer.Kind.STRING || !isPostgres && text.startsWith("\"")) {
                parsed.append(text.startsWith("'") && !text.contains("\\") ? text : " opaque() ");
                named.append("''");
            } else if (kind == Lexer.Kind.CODE || kind == Lexer.Kind.QUOTED) {
                if (!isPostgres && text.equals("|") && parsed.length() > 0
                        && parsed.charAt(parsed.length() - 1) == '|') {
                    // The parser would read MySQL's disjunction as a concatenation.
                    parsed.replace(parsed.length() - 1, parsed.length(), " or ");
                } else {
                    parsed.append(text);
                }
                named.append(text);
            } else {
                // The client's parser does not follow the database in these comments.
                isActive |= text.startsWith("/*!") || text.startsWith("/*M!")
                        || text.startsWith("/*") && text.indexOf("/*", 2) > 0;
                // The parser would end the statement at two empty lines, which MyBatis often generates.
                parsed.append(' ');
                named.append(' ');
            }
        }
        standard = parsed.toString();
        names = named.toString().trim().toLowerCase(Locale.ROOT);
        keywords = names.replaceAll("`[^`]*+`|\"[^\"]*+\"", " name ");
        hasActiveComment = isActive;
    }

    void requireSingleStatement() {
        Unverifiable.require(!hasActiveComment, "remove executable and nested comments");
        Unverifiable.require(!keywords.contains("--"),
                "put a space between two minus signs, which the client reads as a comment");
        Unverifiable.require(keywords.lastIndexOf(';', keywords.length() - 2) < 0, "send one statement at a time");
    }

    /** Identifies the statement in a message, without its values. */
    String summary() {
        return names.substring(0, Math.min(names.length(), MAX_SUMMARY_CHARS)).replaceAll("\\b\\d\\w*", "?")
                .replaceAll("\\s+", " ");
    }

    static String columnName(String written) {
        return written.replace("`", "").replace("\"", "").toLowerCase(Locale.ROOT);
    }
}
