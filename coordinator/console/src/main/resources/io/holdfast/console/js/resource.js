// Data from the server, together with the error of the latest attempt to load it.
import { redraw } from './redraw.js';

/** @template T */
export class Resource {
  /** The latest value, which is kept when a later request fails. @type {T | undefined} */
  value;
  /** @type {unknown} */
  error;
  loading = false;
  #outdated = false;
  #load;

  /** @param {() => Promise<T>} load */
  constructor(load) {
    this.#load = load;
  }

  /** Loads the value again. Requests never overlap, so an old response cannot replace a newer one. */
  async refresh() {
    this.#outdated = true;
    if (this.loading) return;
    this.loading = true;
    redraw();
    while (this.#outdated) {
      this.#outdated = false;
      try {
        this.value = await this.#load();
        this.error = undefined;
      } catch (error) {
        this.error = error;
      }
      redraw();
    }
    this.loading = false;
  }
}
