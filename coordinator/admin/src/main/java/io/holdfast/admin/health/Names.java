package io.holdfast.admin.health;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists names in a message. */
public final class Names {

    private static final int MAX_SHOWN = 10;

    private Names() {
    }

    public static String list(Collection<String> names) {
        Set<String> sorted = new TreeSet<>(names);
        return sorted.stream().limit(MAX_SHOWN).collect(Collectors.joining(", "))
                + (sorted.size() > MAX_SHOWN ? " and " + (sorted.size() - MAX_SHOWN) + " more" : "");
    }
}
