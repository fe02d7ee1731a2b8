package io.holdfast.spring;

/**
 * Marks the proxy that replaces a participant bean.
 *
 * @deprecated An implementation detail. Inject the branch interface instead.
 */
@Deprecated
public interface ReplacedParticipant {}
