/** Keeps the state of Hibernate and MyBatis from outliving a global transaction. */
@NullMarked
package io.holdfast.agent.persistence;

import org.jspecify.annotations.NullMarked;
