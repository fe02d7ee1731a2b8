/**
 * The annotation processor that checks contracts, payloads, participants, transactions and callers at compile time. It only checks: it
 * generates nothing and claims no annotation.
 * <p>
 * {@link io.holdfast.processor.Message} lists what it says. Rules for declarations ({@link io.holdfast.processor.TypeRule}) run after the
 * last round of annotation processing, in every compiler. Rules for bodies ({@link io.holdfast.processor.BodyRule}) need the tree API of
 * javac. Types of Spring, Jakarta and the client are known by name, so that nothing comes with this module.
 */
@NullMarked
package io.holdfast.processor;

import org.jspecify.annotations.NullMarked;
