package io.holdfast.admin.search;

import io.holdfast.admin.diagnosis.OwedCall;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.core.Transaction;
import io.holdfast.engine.dispatch.Address;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.ParsedUrl;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The syntax and matching rules of the {@code target} in a search or batch filter. */
public final class TargetFilter {

    /** Keeps a message short. */
    public static final int MAX_SUGGESTIONS = 5;
    /** The address of a resource of Seata's clients. */
    private static final Pattern RESOURCE = Pattern.compile("seata:[a-z]+\\.[a-z0-9_.-]+");

    private TargetFilter() {
    }

    /** Returns the target in the lower-case form that the other methods expect, or throws {@link ApiProblem}. */
    public static String normalize(String field, String text) {
        String target = text.toLowerCase(Locale.ROOT);
        if (ServiceAddress.isTarget(target) || RESOURCE.matcher(target).matches()) {
            return target;
        }
        boolean isAddress = BranchAddress.tryParse(target) != null || tryParse("http://" + target).isPresent();
        if (!isAddress || !Address.authority(target).equals(target)) {
            throw ApiProblem.field(field, ApiProblem.shown(text),
                    "HOST:PORT without a scheme or path, service:NAME[@GROUP], or branch:NAME[@FENCE]");
        }
        return target;
    }

    /** The target may name a default port that the URL omits. */
    public static boolean matches(String target, String url) {
        String authority = Address.authority(url);
        return target.equals(authority) || (target.startsWith(authority + ":")
                && tryParse(url).filter(parsed -> target.equals(authority + ":" + parsed.port())).isPresent());
    }

    /** Whether the target lacks only the port, the fence or the {@code branch:} or {@code service:} prefix of the URL. */
    static boolean isIncomplete(String target, String url) {
        BranchAddress branch = BranchAddress.tryParse(url);
        String authority = Address.authority(url);
        return branch == null
                ? authority.startsWith(target + ":") || authority.equals("service:" + target)
                : authority.startsWith(target + "@") || branch.name().equals(target);
    }

    /** The targets of pending calls that this target names only in part. */
    public static Stream<String> completions(String target, Transaction transaction) {
        return target.isEmpty()
                ? Stream.empty()
                : OwedCall.urls(transaction).filter(url -> isIncomplete(target, url)).map(Address::authority);
    }

    private static Optional<ParsedUrl> tryParse(String url) {
        try {
            return Optional.of(ParsedUrl.parse(url));
        } catch (ApiProblem e) {
            return Optional.empty();
        }
    }
}
