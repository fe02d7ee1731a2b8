package io.holdfast.admission.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.holdfast.admission.settings.JwtSettings;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Verifies JWTs against the current settings and cached signing keys. Thread-safe; never waits for the identity provider. */
public final class JwtVerifier implements AutoCloseable {

    /** Enough for hundreds of groups, and limits the parsing that an unauthenticated caller can cause. */
    private static final int MAX_CHARS = 16 << 10;
    /** A media type may omit its prefix (RFC 7515), and the header is optional. */
    private static final DefaultJOSEObjectTypeVerifier<SecurityContext> TYPES = new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType("application/jwt"), new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"), null);

    private final InstantSource clock;
    private final List<Runnable> keyListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Provider provider;
    private boolean isClosed;

    private record Provider(SigningKeys keys, ClaimRules rules) {}

    public JwtVerifier(LiveSettings settings, InstantSource clock) {
        this.clock = clock;
        settings.onChange(this::configure);
    }

    /** Calls the listener after the provider has changed its keys, which may invalidate JWTs that were accepted. */
    public void onKeysChanged(Runnable listener) {
        keyListeners.add(listener);
    }

    /** Whether a credential looks like a JWT rather than a static token. */
    public static boolean isJwt(String credential) {
        return credential.startsWith("ey") && credential.indexOf('.') != credential.lastIndexOf('.');
    }

    /** Returns the person that a JWT identifies. */
    public Person verify(String jwt) throws InvalidJwtException {
        Provider current = provider;
        if (current == null) {
            throw new InvalidJwtException("the settings have no jwt section");
        }
        if (jwt.length() > MAX_CHARS) {
            throw new InvalidJwtException("it is longer than " + MAX_CHARS + " characters");
        }
        return current.rules().person(signedClaims(jwt, current.keys()), clock.instant());
    }

    /** Returns how long the signing keys have been unavailable; 0 if the last download succeeded or none is configured. */
    public long keysAgeSeconds() {
        Provider current = provider;
        return current == null ? 0 : current.keys().ageSeconds();
    }

    /** Returns why this node has no current signing keys; null if it has them, or needs none. */
    public @Nullable String keysProblem() {
        Provider current = provider;
        return current == null ? null : current.keys().problem();
    }

    private static JWTClaimsSet signedClaims(String jwt, SigningKeys keys) throws InvalidJwtException {
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSTypeVerifier(TYPES);
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE,
                (selector, context) -> keys.select(selector)));
        // ClaimRules checks the claims, with messages that do not quote them.
        processor.setJWTClaimsSetVerifier(null);
        try {
            SignedJWT signed = SignedJWT.parse(jwt);
            // The processor would report unreadable claims like a wrong signature.
            signed.getJWTClaimsSet();
            return processor.process(signed, null);
        } catch (BadJOSEException | JOSEException e) {
            // The provider may have added a key, or replaced one and kept its id.
            keys.requestDownload();
            throw new InvalidJwtException(
                    "it is not an access or ID token signed with a known RSA or EC key from jwt.jwksUri");
        } catch (ParseException | RuntimeException e) {
            throw new InvalidJwtException("it is malformed or unsigned, or a standard claim has the wrong type");
        }
    }

    private synchronized void configure(Settings settings) {
        JwtSettings jwt = isClosed ? null : settings.jwt();
        Provider previous = provider;
        SigningKeys keys = previous == null ? null : previous.keys();
        if (keys != null && (jwt == null || !keys.uri().equals(jwt.jwksUri()))) {
            keys.close();
            keys = null;
        }
        provider = jwt == null
                ? null
                : new Provider(
                        keys == null
                                ? new SigningKeys(jwt.jwksUri(), clock, () -> keyListeners.forEach(Runnable::run))
                                : keys,
                        new ClaimRules(jwt, settings.tenants()));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        configure(Settings.EMPTY);
    }
}
