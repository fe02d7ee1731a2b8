// The server's time, so that ages and countdowns do not depend on the user's clock.

/** The Date header has whole seconds, so a smaller offset cannot be measured. */
const MIN_OFFSET_MILLIS = 2000;

let offsetMillis = 0;

/** @param {string | null} dateHeader */
export function synchronize(dateHeader) {
  if (!dateHeader) return;
  const measured = Date.parse(dateHeader) - Date.now();
  offsetMillis = Math.abs(measured) > MIN_OFFSET_MILLIS ? measured : 0;
}

export const now = () => Date.now() + offsetMillis;

/** @param {string} instant */
export const millisSince = instant => now() - Date.parse(instant);
