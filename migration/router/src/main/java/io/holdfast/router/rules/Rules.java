package io.holdfast.router.rules;

import io.holdfast.router.json.Json;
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
 * Which share of the requests of a service goes where. One rule decides about a request: that for its merchant, or else that for its domain,
 * or else that for all. What is beyond the weight of this rule goes to the default. Immutable.
 */
public final class Rules {

    /** Sends every request to the upstream that the code names first. */
    public static final Rules NONE = new Rules("", List.of(), null, null);
    /** The longest document: 100,000 merchants fit. */
    public static final int MAX_CHARS = 16_000_000;

    private static final long BUCKETS = 10_000;

    private final String version;
    private final List<Rule> all;
    private final @Nullable String fallback;
    private final @Nullable Share shadow;
    private final Map<String, Share> merchants = new HashMap<>();
    private final Map<String, Share> domains = new HashMap<>();
    private @Nullable Share forAll;

    /**
     * @param version  for people
     * @param fallback the upstream for requests without a rule; null for the one that the code names first
     * @param shadow   the share that is also run on a stage; null for none
     * @throws IllegalArgumentException if there are two rules for one merchant, for one domain or for all
     */
    public Rules(String version, List<Rule> rules, @Nullable String fallback, @Nullable Share shadow) {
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

    /** Reads a document. An empty one is {@link #NONE}. */
    public static Rules parse(String document) throws RulesException {
        return new RulesReader(document).read();
    }

    /**
     * Where a request goes.
     *
     * @param key      of the user, or else of the request: one key stays on its side
     * @param merchant null for none
     * @param domain   null for none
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

    /** Whether a request is also run on the stage. */
    public boolean isShadowed(String service, String key) {
        return shadow != null && bucket(service, key) < shadow.weight();
    }

    /**
     * The place of a key between 0 and 9,999: the first four bytes of SHA-256 over service, line feed and key, scaled. Every language
     * computes the same.
     */
    public static int bucket(String service, String key) {
        byte[] hash = sha256(service + "\n" + key);
        long first = (hash[0] & 0xffL) << 24 | (hash[1] & 0xffL) << 16 | (hash[2] & 0xffL) << 8 | hash[3] & 0xffL;
        return (int) (first * BUCKETS >> Integer.SIZE);
    }

    /** SHA-256 of a text in UTF-8. */
    public static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** For people; empty if the document has none. */
    public String version() {
        return version;
    }

    /** All rules in their order. */
    public List<Rule> rules() {
        return all;
    }

    /** The share of the requests without a rule of their own; null if there is no such rule. */
    public @Nullable Share forAll() {
        return forAll;
    }

    /** The upstream for what no rule takes; null for the one that the code names first. */
    public @Nullable String fallback() {
        return fallback;
    }

    /** The share that is also run on a stage; null for none. */
    public @Nullable Share shadow() {
        return shadow;
    }

    /** Every upstream that the document names. */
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

    /** The same with another share for all. */
    public Rules with(String newVersion, @Nullable Share share, @Nullable String newFallback,
            @Nullable Share newShadow) {
        List<Rule> rules = new ArrayList<>(all.stream().filter(rule -> !rule.isForAll()).toList());
        if (share != null) {
            rules.add(new Rule(List.of(), List.of(), share));
        }
        return new Rules(newVersion, rules, newFallback, newShadow);
    }

    /** The document, which {@link #parse} reads. */
    public String toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        if (!version.isEmpty()) {
            json.put("version", version);
        }
        if (!all.isEmpty()) {
            json.put("strategy", RulesReader.STRATEGY);
            json.put("rules", all.stream().map(Rules::json).toList());
        }
        if (fallback != null) {
            json.put("default", fallback);
        }
        if (shadow != null) {
            json.put("shadow", json(new Rule(List.of(), List.of(), shadow)));
        }
        return Json.write(json);
    }

    private static Map<String, Object> json(Rule rule) {
        Map<String, Object> json = new LinkedHashMap<>();
        putNames(json, "merchant_id", rule.merchants());
        putNames(json, "domain", rule.domains());
        json.put("upstream", rule.share().upstream());
        json.put("weight", new BigDecimal(rule.share().percent()));
        return json;
    }

    private static void putNames(Map<String, Object> json, String field, List<String> names) {
        if (!names.isEmpty()) {
            json.put(field, names.size() == 1 ? names.get(0) : names);
        }
    }
}
