/**
 * A shared process imports this module before each test file, with that file's path as the query. AVA does not say which
 * module declared a test, so `ava.config.mjs` attributes each test to the marker before it, and counts no marker.
 */
import test from 'ava';

test(new URL(import.meta.url).search.slice(1), (t) => t.pass());
