/** The allow-list for the addresses of participants. */
@NullMarked
package io.holdfast.admission.address;

import org.jspecify.annotations.NullMarked;
