package io.holdfast.migration.settings;

import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.Share;
import org.jspecify.annotations.Nullable;

/**
 * One step of a move.
 *
 * @param weight of the new side, in hundredths of a percent
 */
public record Step(Kind kind, int weight) {

    /** What a step does. */
    public enum Kind {
        /** Sends a share to the new side. */
        SHARE,
        /** Sends none to the new side, and copies of all to its stage. */
        SHADOW,
        /** Sends everything to the new side, whatever the code names first. */
        DRAIN
    }

    private static final String SHADOW = "shadow";
    private static final String DRAIN = "drain";

    /** @throws IllegalArgumentException if it is none; the message says what is allowed */
    public static Step parse(String text) {
        return switch (text.strip()) {
            case SHADOW -> new Step(Kind.SHADOW, 0);
            case DRAIN -> new Step(Kind.DRAIN, Share.ALL);
            default -> {
                try {
                    yield new Step(Kind.SHARE, Share.weight(text));
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("step \"" + text
                            + "\" is invalid; allowed: a percentage such as 5%, shadow, drain", e);
                }
            }
        };
    }

    /** The step that a document stands for; null if everything goes to the old side, as after the way back. */
    public static @Nullable Step of(Rules rules, String fresh) {
        boolean isRestFresh = fresh.equals(rules.fallback());
        Share all = rules.forAll();
        int matched = all == null ? 0 : all.weight();
        int share = (all != null && all.upstream().equals(fresh) ? matched : 0)
                + (isRestFresh ? Share.ALL - matched : 0);
        if (share == Share.ALL && isRestFresh) {
            return new Step(Kind.DRAIN, Share.ALL);
        }
        if (share == 0 && !sendsTo(rules, fresh) && (all == null || !all.upstream().equals(fresh))) {
            return null;
        }
        return share == 0 && rules.shadow() != null ? new Step(Kind.SHADOW, 0) : new Step(Kind.SHARE, share);
    }

    /** Whether any request goes to the new side. */
    public static boolean sendsTo(Rules rules, String fresh) {
        return fresh.equals(rules.fallback()) || rules.rules().stream()
                .anyMatch(rule -> rule.share().upstream().equals(fresh) && rule.share().weight() > 0);
    }

    /** Whether it stands behind another one on the way: copies come after 0 %, and the end after 100 %. */
    public boolean isAfter(Step other) {
        return place() > other.place();
    }

    private int place() {
        return 2 * weight + (kind == Kind.SHARE ? 0 : 1);
    }

    /** The document for this step, with the rules for merchants and domains of another one. */
    public Rules applyTo(Rules rules, String version, String old, String fresh) {
        return rules.with(version, new Share(fresh, weight), kind == Kind.DRAIN ? fresh : old,
                kind == Kind.SHADOW ? new Share(fresh, Share.ALL) : null);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case SHARE -> Share.percent(weight) + "%";
            case SHADOW -> SHADOW;
            case DRAIN -> DRAIN;
        };
    }
}
