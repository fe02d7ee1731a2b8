package io.holdfast.agent.statement;

import io.holdfast.agent.sql.Lexer;
import java.util.regex.Pattern;

/** Rewrites a statement for the client's parser. The database still receives the original. */
final class ParserInput {

    /** Hibernate's forms, which lock the same rows of a single table. The end of the text cannot be part of a string. */
    private static final Pattern LOCK = Pattern.compile(
            "\\bfor\\s++(?:no\\s++key\\s++)?update(?:\\s++of\\s++[\\w$]++)?(?=(?:\\s++nowait|\\s++skip\\s++locked)?[\\s;]*+$)",
            Pattern.CASE_INSENSITIVE);
    /** Longer than any such clause. */
    private static final int TAIL_CHARS = 200;

    private ParserInput() {
    }

    static String of(String sql, boolean isPostgres) {
        String code = withoutComments(sql, isPostgres).trim();
        int tail = Math.max(0, code.length() - TAIL_CHARS);
        return code.substring(0, tail) + LOCK.matcher(code.substring(tail)).replaceFirst("FOR UPDATE");
    }

    /** The client prints some comments without their delimiters, as part of its own queries. */
    private static String withoutComments(String sql, boolean isPostgres) {
        if (!sql.contains("/*") && !sql.contains("--") && !sql.contains("#")) {
            return sql;
        }
        StringBuilder code = new StringBuilder();
        for (Lexer lexer = new Lexer(sql, isPostgres); lexer.next();) {
            code.append(lexer.kind() == Lexer.Kind.COMMENT ? " " : lexer.text());
        }
        return code.toString();
    }
}
