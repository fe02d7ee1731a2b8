package io.holdfast.engine.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Imported;
import io.holdfast.wire.log.v1.ImportedBranch;
import java.util.ArrayList;
import java.util.List;

/** Converts the progress of an imported transaction to and from its log message. Thread-safe. */
final class ImportCodec {

    private ImportCodec() {
    }

    static io.holdfast.wire.log.v1.Imported encode(Imported imported) {
        var to = io.holdfast.wire.log.v1.Imported.newBuilder().setAgeMillis(imported.ageMillis())
                .setReason(imported.reason()).setFailedAttempts(imported.failedAttempts());
        if (imported.decision() != null) {
            to.setDecision(CommandEncoder.decision(imported.decision()));
        }
        for (Imported.BranchProgress branch : imported.branches()) {
            ImportedBranch.Builder one = ImportedBranch.newBuilder().setForwardDone(branch.forwardDone())
                    .setRejected(branch.rejected()).setBackwardDone(branch.backwardDone());
            if (branch.step() != null) {
                one.setStep(KindCodec.encode(branch.step()));
            }
            to.addBranches(one);
        }
        return to.build();
    }

    static Imported decode(io.holdfast.wire.log.v1.Imported from) throws InvalidProtocolBufferException {
        List<Imported.BranchProgress> branches = new ArrayList<>(from.getBranchesCount());
        for (ImportedBranch branch : from.getBranchesList()) {
            branches.add(new Imported.BranchProgress(branch.getForwardDone(), branch.getRejected(),
                    branch.getBackwardDone(), branch.hasStep() ? KindCodec.step(branch.getStep()) : null));
        }
        return new Imported(from.getAgeMillis(),
                from.getDecisionValue() == 0 ? null : CommandDecoder.decision(from.getDecision()), from.getReason(),
                from.getFailedAttempts(), branches);
    }
}
