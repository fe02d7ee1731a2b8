package io.holdfast.spring;

/** Marks a participant that callers get a stand-in for. Public, because the class loader of devtools makes the proxies that have it. */
public interface ReplacedParticipant {}
