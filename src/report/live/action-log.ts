/** Runs the actions of the live page, and keeps what became of them. */
import { ElectorateError, messageOf } from '../../base/errors.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { listed } from '../../base/text/format.js';
import type { Cluster } from '../../cluster/cluster.js';
import { describeOutcome, type ActionState, type ShownAction } from './browser/action-state.js';
import type { Call } from './browser/actions.js';
import { callCluster, isForEveryNode } from './calls.js';
import type { EventFeed } from './feed.js';
import { runWrite } from './page-write.js';
import { describeCall, lineOf, writeScript, type ScriptedAction } from './script.js';
import { SliderFaults } from './slider-faults.js';

/** The number of latest actions that the page lists, besides older ones that are pending. */
const maxListed = 50;
/** The limit on pending actions of one method. Writes that wait for a quorum must not keep a restart out. */
const maxPending = 100;
/** The script takes no further action beyond these limits. It keeps the first ones, which the later ones build on. */
const maxScripted = { actions: 2000, characters: 500_000 };
/** The limit on each text of a listed action, in characters. */
const maxTextLength = 600;

type Action = { -readonly [K in keyof (ShownAction & ScriptedAction)]: (ShownAction & ScriptedAction)[K] };
type Ending = Pick<ShownAction, 'outcome' | 'detail'>;

/** The actions on one cluster, numbered on arrival. Its memory is bounded. */
export class ActionLog {
  /** Called after each change of the state. */
  onChange: () => void = () => {};
  readonly #cluster: Cluster;
  readonly #given: ClusterOptions;
  readonly #feed: Pick<EventFeed, 'nowMs' | 'emit'>;
  readonly #sliders = new SliderFaults();
  readonly #scripted: Action[] = [];
  #scriptedCharacters = 0;
  #listed: Action[] = [];
  #count = 0;
  #error = '';

  /** @param given The options with which the user started the cluster. */
  constructor(cluster: Cluster, given: ClusterOptions, feed: Pick<EventFeed, 'nowMs' | 'emit'>) {
    this.#cluster = cluster;
    this.#given = given;
    this.#feed = feed;
  }

  /** Returns all that a page shows about the actions. */
  state(): ActionState {
    const omitted = this.#count - this.#scripted.length;
    return {
      actions: this.#listed.map(({ number, text, outcome, detail }) => ({ number, text, outcome, detail })),
      error: this.#error,
      sliders: this.#sliders.valuesAfter(this.#listed.filter(isPending).map(({ call }) => call)),
      script: writeScript(this.#given, this.#cluster.options, this.#scripted, omitted),
    };
  }

  /** Starts an action and returns its number. A failure becomes the action's outcome. */
  start(call: Call): number {
    const text = describeCall(call);
    this.#count += 1;
    const action: Action = {
      number: this.#count,
      atMs: this.#feed.nowMs(),
      call,
      nodes: isForEveryNode(call) ? this.#cluster.nodeIds : null,
      text: shortened(text),
      outcome: 'pending',
      detail: '',
      endedAfter: null,
    };
    this.#scriptedCharacters += text.length;
    if (this.#count <= maxScripted.actions && this.#scriptedCharacters <= maxScripted.characters)
      this.#scripted.push(action);
    this.#listed = this.#listed.filter((other) => isPending(other) || other.number > this.#count - maxListed);
    this.#listed.push(action);
    this.#error = '';
    void this.#run(action)
      .catch((error: unknown) => endingOf(call, error))
      .then((ending) => this.#end(action, ending));
    this.onChange();
    return action.number;
  }

  async #run(action: Action): Promise<Ending> {
    const [method, , ...args] = action.call;
    if (this.#listed.filter((other) => isPending(other) && other.call[0] === method).length > maxPending)
      return { outcome: 'refused', detail: `${maxPending} calls of ${method} are pending already` };
    if (method === 'propose')
      return { outcome: 'committed', detail: await runWrite(this.#cluster, action.call) };
    if (action.nodes === null) {
      await callCluster(this.#cluster, action.call);
      return { outcome: 'done', detail: '' };
    }
    const down: string[] = [];
    const callNode = async (id: string): Promise<void> => {
      try {
        await callCluster(this.#cluster, [method, id, ...args]);
      } catch (error) {
        if (!(error instanceof ElectorateError) || error.code !== 'nodeDown') throw error;
        down.push(id);
      }
    };
    await Promise.all(action.nodes.map(callNode));
    action.nodes = action.nodes.filter((id) => !down.includes(id));
    return {
      outcome: 'done',
      detail: down.length === 0 ? '' : `${listed(down)} will get it after a restart`,
    };
  }

  #end(action: Action, { outcome, detail }: Ending): void {
    action.outcome = outcome;
    action.detail = shortened(detail);
    action.endedAfter = this.#count;
    const { number, call, nodes, atMs } = action;
    const text = `Action ${number}, ${action.text}, ${describeOutcome(action)}`;
    if (outcome === 'refused' || outcome === 'unknown') this.#error = text;
    if (outcome !== 'done') this.#feed.emit({ text });
    if (outcome !== 'refused') this.#feed.emit({ atMs, script: shortened(lineOf(action)) });
    if (outcome === 'done') this.#sliders.see(number, call, nodes);
    if (outcome === 'done' && (call[0] === 'restart' || call[0] === 'addNode'))
      for (const missed of this.#sliders.catchUp(String(call[1]))) this.start(missed);
    this.onChange();
  }
}

function isPending({ outcome }: Action): boolean {
  return outcome === 'pending';
}

function endingOf([method]: Call, error: unknown): Ending {
  const code = error instanceof ElectorateError ? error.code : null;
  const detail = messageOf(error);
  if (code === 'commandFailed') return { outcome: 'committed', detail };
  // A write that times out was never sent. Any other call may still take effect.
  const isUnknown = code === 'outcomeUnknown' || (code === 'timedOut' && method !== 'propose');
  return { outcome: isUnknown ? 'unknown' : 'refused', detail };
}

/** Cuts a long text. The result is a copy, because a slice would keep the whole text in memory. */
function shortened(text: string): string {
  return text.length <= maxTextLength ? text : `${Buffer.from(text.slice(0, maxTextLength)).toString()}…`;
}
