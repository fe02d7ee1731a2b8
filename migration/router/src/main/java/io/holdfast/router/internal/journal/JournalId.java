package io.holdfast.router.internal.journal;

import io.holdfast.router.rules.Rules;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of the journal: 16 characters that each process computes in the same way. */
public final class JournalId {

    private static final String BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
    private static final int BITS = 5;
    private static final int CHARS = 16;
    /** As the router makes them. One order can have the gids {@code order-ID} and {@code pay-ID} of another program. */
    private static final Pattern MADE = Pattern
            .compile("(?:[A-Za-z0-9_.-]+:)?[A-Za-z0-9_.-]+-[A-Za-z0-9_.-]+-([a-z2-7]{16})");

    private JournalId() {
    }

    /** The first 80 bits of SHA-256, in base 32. */
    public static String hash(String text) {
        byte[] hash = Rules.sha256(text);
        StringBuilder characters = new StringBuilder(CHARS);
        int bits = 0;
        int held = 0;
        for (int i = 0; characters.length() < CHARS; i++) {
            bits = bits << Byte.SIZE | hash[i] & 0xff;
            held += Byte.SIZE;
            while (held >= BITS) {
                held -= BITS;
                characters.append(BASE32.charAt(bits >> held & 31));
            }
            bits &= (1 << held) - 1;
        }
        return characters.toString();
    }

    /** Returns the key of a request that is identified by its ID; the merchant is empty for none. */
    public static String ofRequest(String service, String merchant, String id) {
        return hash(service + "\n" + merchant + "\n" + id);
    }

    /** The key of the request with this gid. For a gid that the router has not made, it is the hash of the gid. */
    public static String ofGid(String gid) {
        Matcher made = MADE.matcher(gid);
        return made.matches() ? made.group(1) : hash(gid);
    }
}
