/** The statements to an operator that commands and searches return. Clients translate them by their type. */
@NullMarked
package io.holdfast.admin.notice;

import org.jspecify.annotations.NullMarked;
