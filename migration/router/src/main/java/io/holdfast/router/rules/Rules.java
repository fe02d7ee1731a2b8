package io.holdfast.router.rules;

import io.holdfast.router.internal.json.Json;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A routing rules document. Exactly one rule applies to a request: the rule for its merchant, else the rule for its domain, else the
 * catch-all rule. Traffic beyond that rule's weight goes to the default upstream. Immutable.
 *
 * <p>The router loads the rules itself. Use this class to test a document before applying it:
 *
 * <pre>{@code
 * Rules rules = Rules.parse(Files.readString(Path.of("rules.json")));
 * String upstream = rules.choose("order-service", "u17", "m_1001", null).upstream();
 * }</pre>
 */
public final class Rules {

    /** The empty document, which sends all traffic to the router's first upstream. */
    public static final Rules NONE = new Rules("", List.of(), null, null);
    /** The maximum length of a document; sufficient for 100,000 merchants. */
    public static final int MAX_CHARS = 16_000_000;

    private static final long BUCKETS = 10_000;

    private final String version;
    private final List<Rule> all;
    private final @Nullable String fallback;
    private final @Nullable Share shadow;
    /** The rules whose condition was written as a list. Tools that edit a document rely on its form. */
    private final Set<Rule> listed;
    private final Map<String, Share> merchants = new HashMap<>();
    private final Map<String, Share> domains = new HashMap<>();
    private @Nullable Share forAll;

    /**
     * Creates a document.
     *
     * @param version a free-form label
     * @param fallback the default upstream; null for the router's first upstream
     * @param shadow the traffic that is mirrored to staging; null for none
     * @throws IllegalArgumentException if two rules match the same merchant or domain, or there are two catch-all rules
     */
    public Rules(String version, List<Rule> rules, @Nullable String fallback, @Nullable Share shadow) {
        this(version, rules, fallback, shadow, Set.of());
    }

    Rules(String version, List<Rule> rules, @Nullable String fallback, @Nullable Share shadow, Set<Rule> listed) {
        this.listed = listed;
        this.version = version;
        this.all = List.copyOf(rules);
        this.fallback = fallback;
        this.shadow = shadow;
        for (Rule rule : all) {
            rule.merchants().forEach(merchant -> enter(merchants, "merchant_id " + merchant, merchant, rule.share()));
            rule.domains().forEach(domain -> enter(domains, "domain " + domain, domain, rule.share()));
            if (rule.isForAll()) {
                if (forAll != null) {
                    throw twice("all requests");
                }
                forAll = rule.share();
            }
        }
    }

    private static void enter(Map<String, Share> shares, String what, String name, Share share) {
        if (shares.put(name, share) != null) {
            throw twice(what);
        }
    }

    private static IllegalArgumentException twice(String what) {
        return new IllegalArgumentException("there are two rules for " + what + "; allowed: one");
    }

    /** Parses a JSON document. Blank text yields {@link #NONE}. */
    public static Rules parse(String document) throws RulesException {
        return new RulesReader(document).read();
    }

    /**
     * Checks a document before it is applied. Unlike {@link #parse}, this rejects blank text, which an interrupted write leaves behind,
     * merchants or domains with invisible characters, and rules that contradict the strategy.
     *
     * @return the document in a form that routers of earlier versions also accept
     */
    public static String validate(String document) throws RulesException {
        return new RulesReader(document).validate();
    }

    /**
     * Selects the upstream for a request.
     *
     * @param key the routing key, or the request ID if there is none
     */
    public Choice choose(String service, String key, @Nullable String merchant, @Nullable String domain) {
        String match = "merchant " + merchant;
        Share share = merchant == null ? null : merchants.get(merchant);
        if (share == null && domain != null) {
            match = "domain " + domain;
            share = domains.get(domain);
        }
        if (share == null) {
            match = "all";
            share = forAll;
        }
        if (share == null) {
            return new Choice(fallback, "", null, 0);
        }
        int bucket = bucket(service, key);
        return new Choice(bucket < share.weight() ? share.upstream() : fallback, match, share, bucket);
    }

    /** Returns whether requests with this key are mirrored to staging. */
    public boolean isShadowed(String service, String key) {
        return shadow != null && bucket(service, key) < shadow.weight();
    }

    /**
     * Returns the bucket of a key, from 0 to 9,999: the first four bytes of the SHA-256 of service, line feed and key, scaled to that
     * range.
     */
    public static int bucket(String service, String key) {
        byte[] hash = sha256(service + "\n" + key);
        long first = (hash[0] & 0xffL) << 24 | (hash[1] & 0xffL) << 16 | (hash[2] & 0xffL) << 8 | hash[3] & 0xffL;
        return (int) (first * BUCKETS >> Integer.SIZE);
    }

    /** Returns the SHA-256 digest of a text in UTF-8. */
    public static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Returns the version label; empty if there is none. */
    public String version() {
        return version;
    }

    /** Returns the rules in document order. */
    public List<Rule> rules() {
        return all;
    }

    /** Returns the upstream and weight of the catch-all rule; null if there is none. */
    public @Nullable Share forAll() {
        return forAll;
    }

    /** Returns the default upstream; null for the router's first upstream. */
    public @Nullable String fallback() {
        return fallback;
    }

    /** Returns the traffic that is mirrored to staging; null for none. */
    public @Nullable Share shadow() {
        return shadow;
    }

    /** Returns the names of all upstreams that the document refers to. */
    public Set<String> upstreams() {
        Set<String> names = new LinkedHashSet<>();
        all.forEach(rule -> names.add(rule.share().upstream()));
        if (fallback != null) {
            names.add(fallback);
        }
        if (shadow != null) {
            names.add(shadow.upstream());
        }
        return names;
    }

    /** Returns a copy that keeps the merchant and domain rules and replaces everything else. */
    public Rules with(String newVersion, @Nullable Share share, @Nullable String newFallback,
            @Nullable Share newShadow) {
        List<Rule> rules = new ArrayList<>(all.stream().filter(rule -> !rule.isForAll()).toList());
        if (share != null) {
            rules.add(new Rule(List.of(), List.of(), share));
        }
        return new Rules(newVersion, rules, newFallback, newShadow, listed);
    }

    /** Serializes the document in the format that {@link #parse} accepts. */
    public String toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        if (!version.isEmpty()) {
            json.put("version", version);
        }
        if (!all.isEmpty()) {
            json.put("strategy", RulesReader.STRATEGY);
            json.put("rules", all.stream().map(this::json).toList());
        }
        if (fallback != null) {
            json.put("default", fallback);
        }
        if (shadow != null) {
            json.put("shadow", json(new Rule(List.of(), List.of(), shadow)));
        }
        return Json.write(json);
    }

    private Map<String, Object> json(Rule rule) {
        Map<String, Object> json = new LinkedHashMap<>();
        putNames(json, "merchant_id", rule.merchants(), listed.contains(rule));
        putNames(json, "domain", rule.domains(), listed.contains(rule));
        json.put("upstream", rule.share().upstream());
        json.put("weight", new BigDecimal(rule.share().percent()));
        return json;
    }

    private static void putNames(Map<String, Object> json, String field, List<String> names, boolean isList) {
        if (!names.isEmpty()) {
            json.put(field, names.size() == 1 && !isList ? names.get(0) : names);
        }
    }
}
