package io.holdfast.admission.tenant;

import io.holdfast.admission.address.ReservedNames;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the branch IDs, addresses and headers with which a tenant could direct a shared participant to foreign data. Thread-safe. */
final class RoutingCheck {

    /** dtm's Python barrier puts IDs into SQL without escaping them. */
    private static final Pattern QUOTING = Pattern.compile("['\"\\\\]");

    private final @Nullable String tenant;
    private final Predicate<String> isReserved;

    /**
     * @param tenant null for a caller without credentials
     * @param isReserved whether a token of the tenant reserves a branch name, so that no shared service receives its calls
     */
    RoutingCheck(@Nullable String tenant, Predicate<String> isReserved) {
        this.tenant = tenant;
        this.isReserved = isReserved;
    }

    /** Explains why the tenant may not submit the command; null if it may. */
    @Nullable
    String refusal(Command command) {
        return switch (command) {
            case Command.Begin begin -> ofBegin(begin);
            case Command.Register register -> ofBranches(register.branches(), false);
            case Command.Bind bind -> ofDatabase(bind.address(), false);
            case Command.Prepare prepare -> ofAddress(prepare.callback().url(), true);
            case Command.Decide decide -> ofHeaders(decide.calls().headers());
            case Command.Resolve resolve -> ofHeaders(resolve.calls().headers());
            default -> null;
        };
    }

    private @Nullable String ofBegin(Command.Begin begin) {
        if (QUOTING.matcher(begin.gid()).find()) {
            return quoted(begin.gid());
        }
        String refusal = ofBranches(begin.branches(), true);
        if (refusal == null && begin.kindTerms() instanceof KindTerms.Owned owned) {
            refusal = ofAddress(owned.callback().url(), false);
        }
        return refusal != null ? refusal : ofHeaders(begin.attributes().headers());
    }

    private @Nullable String ofBranches(List<BranchSpec> branches, boolean isSender) {
        for (BranchSpec branch : branches) {
            if (QUOTING.matcher(branch.branchId()).find()) {
                return quoted(branch.branchId());
            }
            String switched = TenantNames.ofBranchId(branch.branchId());
            if (switched != null && !switched.equals(tenant)) {
                return "branch " + branch.branchId() + " would run as another tenant; allowed: "
                        + (tenant == null ? "a caller with a token" : "branches of tenant " + tenant);
            }
            String forward = ofAddress(branch.forwardUrl(), isSender);
            String refusal = forward != null ? forward : ofAddress(branch.backwardUrl(), isSender);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable String ofAddress(String address, boolean isSender) {
        SignalAddress signal = SignalAddress.tryParse(address);
        if (signal != null && tenant != null && !TenantNames.owns(tenant, signal.gid())) {
            return "gid " + signal.gid() + " of a signal does not belong to tenant " + tenant;
        }
        if (ReservedNames.occurInQuery(address)) {
            return "a participant's URL has a query parameter that only the coordinator may set; allowed: "
                    + ReservedNames.ALLOWED;
        }
        return BranchAddress.hasOriginOrRoute(address) ? ofDatabase(address, isSender) : null;
    }

    /** @param isSender whether the caller begins or prepares the transaction, and therefore receives its commit check */
    private @Nullable String ofDatabase(String text, boolean isSender) {
        BranchAddress address = BranchAddress.tryParse(text);
        if (address != null
                && (address.name().equals(BranchAddress.COMMIT_CHECK) ? isSender : isReserved.test(address.name()))) {
            return null;
        }
        if (tenant == null) {
            return "a trusted network may not select the database of " + text + "; allowed: a caller with a token";
        }
        return "tenant " + tenant + " may not select the database of " + text
                + "; allowed: a branch that is listed in the branches of one of the tenant's tokens";
    }

    private static @Nullable String ofHeaders(List<Header> headers) {
        for (Header header : headers) {
            if (ReservedNames.contains(header.name())) {
                return "only the coordinator may set the header " + header.name() + "; allowed: "
                        + ReservedNames.ALLOWED;
            }
        }
        return null;
    }

    private static String quoted(String id) {
        return "the ID " + id + " is unsafe for shared participants; allowed: IDs without quotes and backslashes";
    }
}
