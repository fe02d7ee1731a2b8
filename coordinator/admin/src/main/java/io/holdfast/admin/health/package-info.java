/** The health report behind {@code holdfast doctor} and the console's health page. It reads and never repairs. */
@NullMarked
package io.holdfast.admin.health;

import org.jspecify.annotations.NullMarked;
