/**
 * Generated applications: a property-based test of the Java libraries. {@link io.holdfast.tests.generated.Generator} turns a seed into a
 * program, long-lived services interpret it on real databases, and {@link io.holdfast.tests.generated.Model} compares the business tables with
 * the reported outcome.
 */
@org.jspecify.annotations.NullMarked
package io.holdfast.tests.generated;
