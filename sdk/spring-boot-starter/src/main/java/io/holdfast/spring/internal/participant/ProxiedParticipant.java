package io.holdfast.spring.internal.participant;

import io.holdfast.spring.ReplacedParticipant;

/** Marks the proxy that replaces a participant bean. Public, because the DevTools class loader defines such proxies. */
@SuppressWarnings("deprecation")
public interface ProxiedParticipant extends ReplacedParticipant {}
