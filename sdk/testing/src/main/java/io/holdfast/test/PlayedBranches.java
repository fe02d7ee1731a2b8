package io.holdfast.test;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.embedded.BranchCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The participants of a test. A branch that none of them does is played, and succeeds. */
final class PlayedBranches extends BranchCalls {

    private final Map<String, byte[]> answers = new ConcurrentHashMap<>();
    private final Faults faults;

    PlayedBranches(Executor executor, Faults faults) {
        super(executor, Integer.MAX_VALUE / 2);
        this.faults = faults;
    }

    /** What the Try of a played branch returns, as JSON. */
    void answer(String branch, byte[] value) {
        answers.put(branch, value);
    }

    @Override
    protected @Nullable Participant at(String address) {
        Participant real = super.at(address);
        // A played commit check would report a commit that may not have happened.
        return real == null && !nameIn(address).equals(BranchAddress.COMMIT_CHECK) ? new Played(nameIn(address)) : real;
    }

    private final class Played implements Participant {
        private final String branch;

        Played(String branch) {
            this.branch = branch;
        }

        @Override
        public String branch() {
            return branch;
        }

        @Override
        public Answer call(BranchRequest request) {
            try {
                return faults.deliver(request, () -> {
                    faults.run(request, () -> null);
                    byte @Nullable [] value = answers.get(branch);
                    return new Answer.Done(false, value);
                });
            } catch (io.holdfast.api.RejectedException e) {
                return new Answer.Rejected(e.code(), String.valueOf(e.getMessage()));
            } catch (Exception e) {
                return new Answer.Failed(e.toString());
            }
        }
    }
}
