package io.holdfast.admission.access;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.OperationClass;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks each command against the grants of a principal, whatever endpoint it came by, and records the principal in the transaction. */
public final class AuthorizedCoordinator extends ForwardingCoordinator {

    private final Principal principal;
    private final boolean isRoot;

    public AuthorizedCoordinator(Coordinator next, Principal principal) {
        super(seesBusinessData(principal) ? next : new RedactingCoordinator(next));
        this.principal = principal;
        this.isRoot = principal.equals(Principal.ROOT);

    }

    /** Query results still contain the keys of locked rows, which are too many to copy. Whoever writes them must ask here. */
    public static boolean seesBusinessData(Principal principal) {
        return principal.role() != Role.VIEWER;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        AccessPolicy.Denial denial = AccessPolicy.authorizeRole(principal,
                command instanceof Command.Operate ? OperationClass.OPERATOR : OperationClass.TRANSACTION);
        if (denial != null) {
            return forbidden(denial.message(), denial.allowed());
        }
        return switch (command) {
            case Command.Begin begin -> submitCalling(labelled(begin), begin.branches());
            case Command.Register register -> submitCalling(register, register.branches());
            case Command.Prepare prepare -> next.submit(prepare.ownedBy(isRoot ? "" : principal.name()));
            case Command.Operate operate when !isRoot ->
                next.submit(new Command.Operate(operate.gid(), operate.action(),
                        principal.name() + "/" + Objects.requireNonNullElse(principal.actor(), operate.actor()),
                        operate.reason()));
            default -> next.submit(command);
        };
    }

    private CompletableFuture<Reply> submitCalling(Command command, List<BranchSpec> branches) {
        Set<String> calls = principal.calls();
        if (calls == null) {
            return next.submit(command);
        }
        for (BranchSpec branch : branches) {
            for (String url : List.of(branch.forwardUrl(), branch.backwardUrl())) {
                BranchAddress address = BranchAddress.tryParse(url);
                if (address != null && !calls.contains(address.name())
                        && !address.name().equals(BranchAddress.COMMIT_CHECK)) {
                    return forbidden("token " + principal.name() + " may not call the branch " + address.name(),
                            "the branches in the token's calls: " + new TreeSet<>(calls));
                }
            }
        }
        return next.submit(command);
    }

    /** Replaces a label that the caller has sent, because quotas and the delivery of commit checks rely on it. */
    private Command.Begin labelled(Command.Begin begin) {
        return begin.with(begin.attributes().withLabel(Principal.SERVICE_LABEL, isRoot ? "" : principal.name()));
    }

    private static CompletableFuture<Reply> forbidden(String message, @Nullable String allowed) {
        return CompletableFuture.failedFuture(new ApiProblem(ErrorCode.FORBIDDEN, message, allowed, null));
    }
}
