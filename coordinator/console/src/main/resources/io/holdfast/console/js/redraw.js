// Lets any module request a redraw without depending on the layout.

let draw = () => {};
let scheduled = false;

/** @param {() => void} renderer */
export function setRenderer(renderer) {
  draw = renderer;
}

/** Redraws the console, at most once per frame. */
export function redraw() {
  if (scheduled) return;
  scheduled = true;
  requestAnimationFrame(() => {
    scheduled = false;
    draw();
  });
}
