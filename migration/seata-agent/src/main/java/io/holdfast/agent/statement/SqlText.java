package io.holdfast.agent.statement;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A statement without its comments, read by the lexical rules of its database, which the parser does not know. Immutable. */
final class SqlText {

    private static final String ESCAPED = "'(?:[^'\\\\]++|\\\\.|'')*+'";
    private static final Pattern MYSQL = Pattern
            .compile("(?<comment>/\\*.*?\\*/|(?:#|--(?=\\s|$))[^\\n]*+)|(?<name>`[^`]*+`)|"
                    + ESCAPED + "|\"(?:[^\"\\\\]++|\\\\.|\"\")*+\"", Pattern.DOTALL);
    private static final Pattern POSTGRES = Pattern
            .compile("(?<comment>/\\*.*?\\*/|--[^\\r\\n]*+)|(?<name>\"[^\"]*+\")|\\b[eE]"
                    + ESCAPED + "|'(?:[^']++|'')*+'|(?<!\\w)(?<tag>\\$\\w*\\$).*?\\k<tag>", Pattern.DOTALL);
    private static final Pattern CALL = Pattern.compile("(into\\s+)?[\"`]?([\\p{L}\\w$]++)[\"`]?\\s*\\(");
    private static final int MAX_SUMMARY_CHARS = 200;

    /** For the parser. A string whose value depends on the dialect is replaced by a function call. */
    final String standard;
    /** In lower case, without the contents of strings and quoted names. */
    final String keywords;
    /** In lower case, without the contents of strings. */
    private final String names;
    private final boolean hasActiveComment;

    SqlText(String sql, boolean isPostgres) {
        StringBuilder parsed = new StringBuilder();
        StringBuilder named = new StringBuilder();
        Matcher token = (isPostgres ? POSTGRES : MYSQL).matcher(sql);
        boolean isActive = false;
        int end = 0;
        while (token.find()) {
            parsed.append(forParser(sql.substring(end, token.start()), isPostgres));
            named.append(sql, end, token.start());
            end = token.end();
            String text = token.group();
            if (token.group("comment") != null) {
                isActive |= text.startsWith("/*!") || text.startsWith("/*M!")
                        || text.startsWith("/*") && text.indexOf("/*", 2) > 0;
                parsed.append(' ');
                named.append(' ');
            } else if (token.group("name") != null) {
                parsed.append(text);
                named.append(text);
            } else {
                parsed.append(text.startsWith("'") && !text.contains("\\") ? text : " opaque() ");
                named.append("''");
            }
        }
        standard = parsed.append(forParser(sql.substring(end), isPostgres)).toString();
        names = named.append(sql, end, sql.length()).toString().trim().toLowerCase(Locale.ROOT);
        keywords = names.replaceAll("`[^`]*+`|\"[^\"]*+\"", " name ");
        hasActiveComment = isActive;
    }

    /** The parser would end the statement at two empty lines, which MyBatis often generates, and misread MySQL's disjunction. */
    private static String forParser(String code, boolean isPostgres) {
        return (isPostgres ? code : code.replace("||", " or ")).replace('\n', ' ');
    }

    void requireSingleStatement() {
        Unverifiable.require(!hasActiveComment, "remove executable and nested comments");
        Unverifiable.require(!keywords.contains("--"),
                "put a space between two minus signs, which the client reads as a comment");
        Unverifiable.require(keywords.lastIndexOf(';', keywords.length() - 2) < 0, "send one statement at a time");
    }

    /** The names that precede a parenthesis, which include those of all called functions. */
    Set<String> calledNames() {
        Set<String> called = new HashSet<>();
        for (Matcher call = CALL.matcher(names); call.find();) {
            if (call.group(1) == null) {
                called.add(call.group(2));
            }
        }
        called.removeAll(Arrays.asList("values", "in", "where", "and", "or"));
        return called;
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
