import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { exitStatusOf, Interrupted, wrapMessage } from '../../src/cli/exit.js';

test('a bug is reported in one line, with its stack on request', (t) => {
  const bug = new TypeError('x is not a function\n    at nowhere');
  const { line, exitCode } = exitStatusOf(bug, false);
  t.is(exitCode, 1);
  t.regex(line, /^error: .*x is not a function\. .*ELECTORATE_DEBUG=1$/u);
  t.true(exitStatusOf(bug, true).line.includes('at nowhere'));
  t.is(exitStatusOf(new ElectorateError('invalidOption', 'Expected `nodes`'), false).exitCode, 2);
});

test('an error wraps at spaces, and keeps its line breaks and long paths', (t) => {
  t.is(wrapMessage('error: no such file', 19), 'error: no such file');
  t.is(wrapMessage('error: no such file', 10), 'error: no\nsuch file');
  t.is(wrapMessage('in /a/very/long/path now\n  at x', 10), 'in\n/a/very/long/path\nnow\n  at x');
});

test('an interruption exits as in a shell, and a failure that is no usage error with 1', (t) => {
  t.deepEqual(exitStatusOf(new Interrupted('SIGINT'), false), { line: '', exitCode: 130 });
  t.deepEqual(exitStatusOf(new ElectorateError('storeFailed', 'full'), false), {
    line: 'error: full',
    exitCode: 1,
  });
});
