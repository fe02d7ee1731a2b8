package io.holdfast.server.participant;

import io.holdfast.api.ErrorCode;

/**
 * The parts of a branch address that select connected services.
 *
 * @param fence tells the databases of several instances apart; empty for any
 */
public record BranchAddress(String name, String fence) {

    /** Whether an address is meant to be one. */
    public static boolean isMeant(String address) {
        return io.holdfast.api.BranchAddress.hasScheme(address);
    }

    /** @throws AddressRejected if the address has another form */
    public static BranchAddress parse(String address) throws AddressRejected {
        var parsed = io.holdfast.api.BranchAddress.tryParse(address);
        if (parsed == null) {
            throw new AddressRejected(ErrorCode.INVALID, "address \"" + CleanText.of(address, 200)
                    + "\" is not allowed; allowed: " + io.holdfast.api.BranchAddress.SYNTAX);
        }
        return new BranchAddress(parsed.name(), parsed.fence());
    }

    /** The name alone, for callers that do not know the fence. */
    public BranchAddress anyFence() {
        return new BranchAddress(name, "");
    }

    @Override
    public String toString() {
        return new io.holdfast.api.BranchAddress(name, fence).toString();
    }
}
