package io.holdfast.client.link;

/** Reads the name of a branch from its address, which has the form {@code branch:NAME[@FENCE][~ORIGIN][/ROUTE]}. */
public final class BranchName {

    /** The prefix of every address of a branch. */
    public static final String SCHEME = "branch:";

    private BranchName() {
    }

    /** The name in an address such as {@code branch:stock@4f2a}. */
    public static String in(String address) {
        int end = SCHEME.length();
        while (end < address.length() && "@~/".indexOf(address.charAt(end)) < 0) {
            end++;
        }
        return address.substring(SCHEME.length(), end);
    }
}
