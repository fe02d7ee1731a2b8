package io.holdfast.dtm.format;

import io.holdfast.core.BranchSpec;
import java.util.regex.Pattern;

/**
 * Addresses of participants that speak JSON-RPC. In a transaction of that protocol, dtm's clients mark them by the parameter {@code method}.
 * They are stored with a scheme of their own, because a branch does not know the protocol of its transaction.
 */
public final class DtmJsonRpcAddress {

    private static final Pattern METHOD_PARAMETER = Pattern.compile("[?&]method=");

    private DtmJsonRpcAddress() {
    }

    public static boolean isMarked(BranchSpec branch) {
        return METHOD_PARAMETER.matcher(branch.forwardUrl()).find()
                || METHOD_PARAMETER.matcher(branch.backwardUrl()).find();
    }

    public static BranchSpec of(BranchSpec given) {
        return isMarked(given)
                ? new BranchSpec(given.branchId(), of(given.forwardUrl()), of(given.backwardUrl()), given.payload())
                : given;
    }

    public static String of(String given) {
        return given.startsWith("http") && METHOD_PARAMETER.matcher(given).find()
                ? given.replaceFirst("^http(s?)://", "jsonrpc$1://")
                : given;
    }
}
