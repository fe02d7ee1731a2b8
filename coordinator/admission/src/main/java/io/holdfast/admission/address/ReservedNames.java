package io.holdfast.admission.address;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Recognizes query parameters and headers that a participant could mistake for those that identify a call. Web frameworks differ: some
 * ignore case or punctuation, split a query at semicolons, read {@code gid[0]} as {@code gid}, or convert headers to gRPC metadata.
 */
public final class ReservedNames {

    /** Describes the other names, for error messages. */
    public static final String ALLOWED = "names other than gid, branch_id, op and trans_type, in any spelling";

    private static final Pattern SEPARATOR = Pattern.compile("[&;]");
    private static final Pattern IGNORED = Pattern.compile("(?s)(?<=\\p{L})\\]?[\\[\\x00].*|[^\\p{L}\\p{N}]");
    private static final Pattern RESERVED = Pattern
            .compile("(?iu)(grpcmetadata)?((dtm|holdfast)?(gid|branchid|op|transtype)|holdfastbranch)");

    private ReservedNames() {
    }

    public static boolean contains(String name) {
        return RESERVED.matcher(IGNORED.matcher(name).replaceAll("")).matches();
    }

    /** Returns whether the URL's query has a reserved name, or a name that cannot be decoded. */
    public static boolean occurInQuery(String url) {
        int query = url.indexOf('?');
        try {
            return query >= 0 && SEPARATOR.splitAsStream(url.substring(query + 1))
                    .anyMatch(pair -> contains(URLDecoder.decode(pair.split("=", 2)[0], StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            return true;
        }
    }
}
