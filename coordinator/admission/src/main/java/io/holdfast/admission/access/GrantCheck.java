package io.holdfast.admission.access;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.OperationClass;
import io.holdfast.auth.Principal;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks each command against the grants of a principal, whatever endpoint it came by, and records the principal in the transaction. */
public final class GrantCheck implements AdmissionStep {

    private final boolean hasSettings;

    /** @param hasSettings false on a server without a settings source, where only a console session differs from the root */
    public GrantCheck(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        Principal principal = chain.caller();
        if (!hasSettings && principal.actor() == null) {
            return chain.proceed(command);
        }
        boolean isRoot = principal.equals(Principal.ROOT);
        String owner = isRoot ? "" : principal.name();
        AccessPolicy.Denial denial = AccessPolicy.authorizeRole(principal,
                command instanceof Command.Operate ? OperationClass.OPERATOR : OperationClass.TRANSACTION);
        if (denial != null) {
            return forbidden(denial.message(), denial.allowed());
        }
        return switch (command) {
            case Command.Begin begin -> proceedCalling(labelled(begin, owner), begin.branches(), chain);
            case Command.Register register -> proceedCalling(register, register.branches(), chain);
            case Command.Prepare prepare -> chain.proceed(prepare.ownedBy(owner));
            case Command.Operate operate when !isRoot ->
                chain.proceed(new Command.Operate(operate.gid(), operate.action(),
                        principal.name() + "/" + Objects.requireNonNullElse(principal.actor(), operate.actor()),
                        operate.reason()));
            default -> chain.proceed(command);
        };
    }

    private static CompletableFuture<Reply> proceedCalling(Command command, List<BranchSpec> branches, Chain chain) {
        Principal principal = chain.caller();
        Set<String> calls = principal.calls();
        if (calls == null) {
            return chain.proceed(command);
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
        return chain.proceed(command);
    }

    /** Replaces a label that the caller has sent, because quotas and the delivery of commit checks rely on it. */
    private static Command.Begin labelled(Command.Begin begin, String owner) {
        return begin.with(begin.attributes().withLabel(Principal.SERVICE_LABEL, owner));
    }

    private static CompletableFuture<Reply> forbidden(String message, @Nullable String allowed) {
        return CompletableFuture.failedFuture(new ApiProblem(ErrorCode.FORBIDDEN, message, allowed, null));
    }
}
