/** The loads of a stress test that names none. */

/**
 * Common loads, strong enough to have an effect on two CPUs. With the control they take about three
 * minutes.
 */
export const defaultContentions: readonly string[] = [
  'burners:4x',
  'hog:100/500@leader',
  'hog:400/1000@follower',
  'quota:50+burners:2',
  'stop:400/2000',
  'memory:200',
  'main:3000/5000',
  'pool:32',
  'flood:1x',
  'disk:20',
];
