/** A running shop moves from one engine to another, and each part of it dies on the way. */
@org.jspecify.annotations.NullMarked
package io.holdfast.tests.move;
