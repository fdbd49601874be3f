/**
 * The replicated map, in the release given by the query of this module's URL. `?2` adds `put`, and `?3` adds `putAll`.
 */
import ReplicatedMap from '../../src/runtime/machine/map.js';

const release = Number(new URL(import.meta.url).search.slice(1));

type Command =
  | Parameters<ReplicatedMap<number>['apply']>[0]
  | { readonly needs: 2; readonly put: string; readonly to: number }
  | { readonly needs: 3; readonly putAll: readonly string[]; readonly to: number };

export default class GrowingMap extends ReplicatedMap<number> {
  override apply(command: Command): boolean {
    if (!('needs' in command)) return super.apply(command);
    if (command.needs > release)
      throw Object.assign(new Error(`needs release ${command.needs}`), { code: 'unknownCommand' });
    const keys = 'put' in command ? [command.put] : command.putAll;
    return keys.every((set) => super.apply({ set, to: command.to }));
  }
}
