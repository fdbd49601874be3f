/** The sentences of comparisons and protocol checks, which judge by rules of their own instead of by findings. */
import type { Block } from '../blocks.js';

type Sentence = Extract<Block, { type: 'sentence' }>;

/** Like `say`, with any tone. The report of a result uses `alerts.ts` instead. */
export function judgement(text: string, tone: Sentence['tone']): Sentence {
  return { type: 'sentence', text, tone };
}
