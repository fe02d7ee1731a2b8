package io.holdfast.engine.operations;

import java.util.regex.Pattern;

/** Recognizes IP addresses in canonical notation. Octal, hexadecimal and shortened IPv4 forms are rejected because they can bypass filters. */
public final class IpSyntax {

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern V4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
    private static final Pattern V6_GROUP = Pattern.compile("0*[0-9a-fA-F]{1,4}");
    private static final int V6_GROUPS = 8;
    private static final int MAX_V6_CHARS = 45;

    private IpSyntax() {
    }

    public static boolean isV4(String text) {
        return V4.matcher(text).matches();
    }

    /** Whether the text is an IPv6 address without brackets and zone. */
    public static boolean isV6(String text) {
        if (text.length() > MAX_V6_CHARS) {
            return false;
        }
        int lastGroup = text.lastIndexOf(':') + 1;
        // A trailing IPv4 address stands for two groups.
        String hex = isV4(text.substring(lastGroup)) ? text.substring(0, lastGroup) + "0:0" : text;
        String[] sides = hex.split("::", -1);
        int groups = 0;
        for (String side : sides) {
            for (String group : side.isEmpty() ? new String[0] : side.split(":", -1)) {
                if (!V6_GROUP.matcher(group).matches()) {
                    return false;
                }
                groups++;
            }
        }
        return sides.length == 1 ? groups == V6_GROUPS : sides.length == 2 && groups < V6_GROUPS;
    }
}
