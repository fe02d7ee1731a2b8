package io.holdfast.agent.connection;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One SQL statement as lowercase words and symbols. A parser would reject valid SQL of some dialects. Immutable. */
final class Tokens {

    private static final String ESCAPED_STRING = "'(?:[^'\\\\]++|\\\\.|'')*+'";
    private static final String PLAIN = "|[\\p{L}\\w$]++|\\S";
    private static final Pattern POSTGRESQL = Pattern.compile("(?<comment>--[^\\r\\n]*|/\\*.*?\\*/)"
            + "|(?<string>e" + ESCAPED_STRING + "|'[^']*+'|(?<tag>\\$\\w*+\\$).*?\\k<tag>)"
            + "|(?<quoted>\"[^\"]*+\")" + PLAIN, Pattern.DOTALL);
    /** These servers run the content of a comment that begins with an exclamation mark. */
    private static final Pattern MYSQL = Pattern.compile("(?<comment>(?:--(?=\\s)|#)[^\\n]*|/\\*m?!\\d*|/\\*.*?\\*/)"
            + "|(?<string>" + ESCAPED_STRING + ")"
            + "|(?<quoted>`[^`]*+`|\"(?:[^\"\\\\]++|\\\\.)*+\")" + PLAIN, Pattern.DOTALL);

    private final List<String> tokens;

    private Tokens(List<String> tokens) {
        this.tokens = tokens;
    }

    /** Drops comments, leading parentheses and the content of strings. */
    static List<Tokens> split(String sql, Driver driver) {
        List<Tokens> statements = new ArrayList<>();
        List<String> tokens = new ArrayList<>();
        Matcher token = (driver == Driver.POSTGRESQL ? POSTGRESQL : MYSQL).matcher(sql.toLowerCase(Locale.ROOT));
        while (token.find()) {
            String text = token.start("string") >= 0 ? "'" : token.group();
            if (text.equals(";")) {
                statements.add(new Tokens(tokens));
                tokens = new ArrayList<>();
            } else if (token.start("quoted") >= 0) {
                tokens.add("`" + text.substring(1, text.length() - 1));
            } else if (token.start("comment") < 0 && !(tokens.isEmpty() && text.equals("("))) {
                tokens.add(text);
            }
        }
        statements.add(new Tokens(tokens));
        statements.removeIf(statement -> statement.size() == 0);
        return statements;
    }

    int size() {
        return tokens.size();
    }

    /** A quoted identifier equals no keyword. */
    boolean is(int index, String... keywords) {
        return index >= 0 && index < size() && Arrays.asList(keywords).contains(tokens.get(index));
    }

    boolean contains(String... sequence) {
        return Collections.indexOfSubList(tokens, Arrays.asList(sequence)) >= 0;
    }

    boolean isName(int index) {
        return index < size()
                && (tokens.get(index).startsWith("`") || Character.isJavaIdentifierStart(tokens.get(index).charAt(0)));
    }

    String name(int index) {
        return tokens.get(index).replace("`", "");
    }
}
