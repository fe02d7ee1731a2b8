package io.holdfast.admin.search;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.engine.dispatch.Address;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.ParsedUrl;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The syntax and matching rules of the {@code target} in a search or batch filter. */
final class TargetFilter {

    /** The address of a resource of Seata's clients. */
    private static final Pattern RESOURCE = Pattern.compile("seata:[a-z]+\\.[a-z0-9_.-]+");

    private TargetFilter() {
    }

    /** Returns the target in the lower-case form that the other methods expect, or throws {@link ApiProblem}. */
    static String normalize(String field, String text) {
        Bounds.text(field, text, 0, CallFilter.MAX_CHARS);
        String target = text.toLowerCase(Locale.ROOT);
        if (target.isEmpty() || ServiceAddress.isTarget(target) || RESOURCE.matcher(target).matches()) {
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
    static boolean matches(String target, String url) {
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

    private static Optional<ParsedUrl> tryParse(String url) {
        try {
            return Optional.of(ParsedUrl.parse(url));
        } catch (ApiProblem e) {
            return Optional.empty();
        }
    }
}
