/** Stands in for the lazy import of LevelDB in the bundles. It is a file because coverage reads every mapped source. */
export { ClassicLevel } from 'classic-level';
