// Owns the background requests of a page or dialog. They pause while the tab is hidden and end when the scope is closed.
import { isUnavailable, listen } from './http.js';
import { Resource } from './resource.js';

const RECONNECT_MILLIS = 3000;
/** Limits the requests that a burst of events causes. */
const MIN_REFRESH_MILLIS = 250;

/** @param {number} millis */
const sleep = millis => new Promise(resolve => setTimeout(resolve, millis));

export class Scope {
  #lifetime = new AbortController();
  /** @type {{error: unknown}[]} */
  #resources = [];
  /** @type {Set<Scope>} */
  #children = new Set();

  /** The current failures in this scope and its children. @returns {unknown[]} */
  get errors() {
    const own = this.#resources.map(resource => resource.error).filter(Boolean);
    return [...own, ...[...this.#children].flatMap(child => child.errors)];
  }

  /** Creates a scope that closes with this one at the latest. */
  child() {
    const child = new Scope();
    this.#children.add(child);
    child.#lifetime.signal.addEventListener('abort', () => this.#children.delete(child));
    return child;
  }

  /**
   * Loads a value repeatedly until it is final.
   * @template T
   * @param {number} intervalMillis
   * @param {() => Promise<T>} load
   * @param {(value: T | undefined) => boolean} isFinal
   */
  poll(intervalMillis, load, isFinal = () => false) {
    const resource = new Resource(load);
    this.#resources.push(resource);
    let started = false;
    this.#repeat(async () => {
      if (!started || isUnavailable(resource.error) || !isFinal(resource.value)) await resource.refresh();
      started = true;
      await sleep(isUnavailable(resource.error) ? Math.min(intervalMillis, RECONNECT_MILLIS) : intervalMillis);
    });
    return resource;
  }

  /**
   * Loads a value once, retrying only while the server is unavailable.
   * @template T @param {() => Promise<T>} load
   */
  load(load) {
    return this.poll(RECONNECT_MILLIS, load, () => true);
  }

  /**
   * Refreshes a polled resource as soon as an event stream reports a change. If the stream fails, polling still updates the resource
   * and reports errors.
   * @param {string} path @param {{refresh: () => unknown}} resource
   */
  watch(path, resource, isFinal = () => false) {
    const refresh = async () => {
      if (!document.hidden) await resource.refresh();
      await sleep(MIN_REFRESH_MILLIS);
    };
    this.#repeat(async () => {
      if (!isFinal()) {
        const connection = new AbortController();
        const { signal } = connection;
        const disconnect = () => connection.abort();
        document.addEventListener('visibilitychange', disconnect, { signal });
        this.#lifetime.signal.addEventListener('abort', disconnect, { signal });
        await listen(path, signal, refresh).then(disconnect, disconnect);
      }
      await sleep(RECONNECT_MILLIS);
    });
  }

  close() {
    this.#children.forEach(child => child.close());
    this.#lifetime.abort();
  }

  /** @param {() => Promise<void>} task */
  async #repeat(task) {
    while (!this.#lifetime.signal.aborted) await (document.hidden ? sleep(250) : task());
  }
}
