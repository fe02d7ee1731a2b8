/** The recipes of the Kafka guide and their tests, in the package of an application. */
@NullMarked
package example.kafka;

import org.jspecify.annotations.NullMarked;
