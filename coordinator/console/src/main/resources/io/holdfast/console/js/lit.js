// The only module that knows where the server publishes lit-html.
export { html, nothing, render, svg } from '../lib/lit-html/lit-html.js';
export { repeat } from '../lib/lit-html/directives/repeat.js';
