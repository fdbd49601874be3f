/** Marks the process of a benchmark that starts clusters or replicas through the public API. */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const key = 'electorate.isMeasured';

/** Makes every node that this thread starts from now on warm up before it starts. */
export function measureWarmNodes(): void {
  setEnvironmentData(key, true);
}

/** Whether {@link measureWarmNodes} was called on this thread, or on one that started it. */
export function measuresWarmNodes(): boolean {
  return getEnvironmentData(key) === true;
}
