// The user's preferences, stored in this browser.

/** @param {'language' | 'theme' | 'shortcuts'} name */
export function preference(name) {
  try {
    return localStorage.getItem(name);
  } catch {
    return null;
  }
}

/** @param {'language' | 'theme' | 'shortcuts'} name @param {string} value */
export function savePreference(name, value) {
  try {
    localStorage.setItem(name, value);
  } catch {
    // Storage is disabled, so the choice lasts until the page is reloaded.
  }
}
