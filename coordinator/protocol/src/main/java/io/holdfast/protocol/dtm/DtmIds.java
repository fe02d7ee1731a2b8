package io.holdfast.protocol.dtm;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.protocol.CleanText;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/** The ids of dtm: any text that is valid in all places where ids are used. */
public final class DtmIds {

    private static final Pattern STRIPPED = Pattern.compile("[\n\r;]");

    private static final Pattern ACCENTS = Pattern.compile("[\\u0300-\\u036f]");
    private static final String ALLOWED = "allowed: ";

    private DtmIds() {
    }

    /** The gid of a new transaction, without the characters that dtm strips. */
    public static String newGid(DtmBody body) throws DtmProblem {
        String gid = stripped(body.anyText("gid"));
        return checked("gid", gid, Ids.gidProblem(gid));
    }

    /** The gid of an existing transaction, which may have begun under another rule. */
    public static String gid(DtmBody body) throws DtmProblem {
        String gid = stripped(body.anyText("gid"));
        boolean fits = !gid.isEmpty() && gid.length() <= Ids.MAX_CHARS
                && gid.chars().noneMatch(Character::isISOControl);
        return checked("gid", gid, fits ? "" : Ids.problem(gid));
    }

    public static String branchId(DtmBody body) throws DtmProblem {
        String id = body.anyText("branch_id");
        return checked("branch_id", id, Ids.problem(id));
    }

    public static String topic(DtmBody body) throws DtmProblem {
        String name = body.anyText("topic");
        if (name.isEmpty()) {
            throw new DtmProblem(ErrorCode.INVALID, "empty topic", "the name of a topic");
        }
        return checked("topic", name, Ids.problem(name));
    }

    /**
     * Refuses a gid that HTTP would shorten. Clients do not shorten it, so a barrier that both they and the coordinator reach would
     * know the transaction by two gids.
     */
    public static void requireWhole(DtmBody body) throws DtmProblem {
        String gid = body.anyText("gid");
        if (!stripped(gid).equals(gid)) {
            throw DtmProblem.field("gid", gid, "a text without line ends and semicolons");
        }
    }

    /** The form in which MySQL's general collation compares a gid. It is stored, so the computation must not change. */
    public static String folded(String gid) {
        return ACCENTS.matcher(Normalizer.normalize(gid.stripTrailing(), Normalizer.Form.NFKD)).replaceAll("")
                .replace('ß', 's').toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
    }

    public static String stripped(String gid) {
        return gid.indexOf('\n') < 0 && gid.indexOf('\r') < 0 && gid.indexOf(';') < 0
                ? gid
                : STRIPPED.matcher(gid).replaceAll("");
    }

    private static String checked(String name, String id, String problem) throws DtmProblem {
        if (!problem.isEmpty()) {
            throw new DtmProblem(ErrorCode.INVALID, "field " + name + ": "
                    + (id.isEmpty() ? "the empty string" : '"' + CleanText.of(id, Ids.MAX_CHARS) + '"') + " " + problem,
                    problem.substring(problem.indexOf(ALLOWED) + ALLOWED.length()));
        }
        return id;
    }

    /** The business key that admits only one spelling of a gid. It has the name of a tenant in lower case. */
    public static String businessKey(String gid) {
        return folded(gid) + "#dtm";
    }
}
