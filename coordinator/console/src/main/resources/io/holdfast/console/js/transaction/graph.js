// The dependencies between a Saga's branches, drawn from left to right. Branches in one column can run concurrently.
/** @import { Branch, Transaction } from '../types.js' */
import { hint } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing, svg } from '../lit.js';
import { text, visible } from '../text.js';
import { branchStatus, currentCall, isPending } from './branch-state.js';

/** A larger drawing is illegible. */
const MAX_NODES = 100;
const NODE = { width: 168, height: 48 };
const GAP = { x: 48, y: 20 };

/** @typedef {{branch: Branch, predecessors: GraphNode[], column: number, x: number, y: number}} GraphNode */

/** Places each branch one column after its last predecessor. The server rejects cycles. @param {Transaction} transaction */
function layout({ branches, order }) {
  /** @type {Map<Branch, GraphNode>} */
  const nodes = new Map();
  /** @type {number[]} */
  const columnSizes = [];

  /** @param {Branch} branch @returns {GraphNode} */
  function place(branch) {
    const placed = nodes.get(branch);
    if (placed) return placed;
    const predecessors = branches
      .filter((other, index) => order === 'sequential' ? branches[index + 1] === branch : branch.after?.includes(other.branchId))
      .map(place);
    const column = Math.max(-1, ...predecessors.map(node => node.column)) + 1;
    const row = columnSizes[column] ?? 0;
    columnSizes[column] = row + 1;
    const node = { branch, predecessors, column, x: column * (NODE.width + GAP.x), y: row * (NODE.height + GAP.y) };
    nodes.set(branch, node);
    return node;
  }

  return branches.map(place);
}

/** An arrow. One that skips columns runs between the rows, where no node hides it. @param {GraphNode} from @param {GraphNode} to */
function edge(from, to) {
  const startY = from.y + NODE.height / 2;
  const endY = to.y + NODE.height / 2;
  const channelY = from.y + NODE.height + GAP.y / 2;
  /** @param {number} dy */
  const curve = dy => `c${GAP.x / 2} 0 ${GAP.x / 4} ${dy} ${GAP.x - 8} ${dy}h8`;
  const route = to.column === from.column + 1
    ? curve(endY - startY)
    : `${curve(channelY - startY)}H${to.x - GAP.x}${curve(endY - channelY)}`;
  return svg`<path class="edge" d="M${from.x + NODE.width} ${startY}${route}m-6-4 6 4-6 4"/>`;
}

/** @param {Transaction} transaction @param {Branch | undefined} selected @param {(branch: Branch) => void} select */
export function sagaGraph(transaction, selected, select) {
  if (transaction.mode !== 'saga' || transaction.branches.length < 2) return nothing;
  if (transaction.branches.length > MAX_NODES) return hint(t('The graph is not drawn for more than {0} branches.', MAX_NODES));
  const nodes = layout(transaction);
  const width = Math.max(...nodes.map(node => node.x)) + NODE.width;
  const height = Math.max(...nodes.map(node => node.y)) + NODE.height + GAP.y;

  /** @param {GraphNode} node */
  const box = ({ branch, x, y }) => svg`
    <foreignObject x=${x} y=${y} width=${NODE.width} height=${NODE.height}>${html`
      <button class="node ${currentCall(branch).progress} ${transaction.needsAttention && isPending(branch) ? 'attention' : ''}"
        title=${visible(branch.branchId)} aria-pressed=${branch === selected} @click=${() => select(branch)}>
        ${text(branch.branchId)}<span class="detail">${branchStatus(branch)}</span>
      </button>`}
    </foreignObject>`;

  return html`
    <section class="graph">
      <h2>${t('Saga graph')} <span class="quiet">${t('Actions follow the arrows; compensations run in reverse.')}</span></h2>
      <div class="scroll">
        <svg width=${width} height=${height}>
          ${nodes.flatMap(node => node.predecessors.map(predecessor => edge(predecessor, node)))}
          ${nodes.map(box)}
        </svg>
      </div>
    </section>`;
}
