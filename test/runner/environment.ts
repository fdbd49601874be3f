/** The environment of the tests, without the settings of the user's shell that could change their result. */

/** The flags of Node.js, colors, the terminal, the locale, the time zone and debug output. */
const personal =
  /^(?:NODE_(?!(?:V8_COVERAGE|EXTRA_CA_CERTS)$).*|UV_.*|.*COLOR.*|TERM|COLUMNS|LINES|LANG(?:UAGE)?|LC_.*|TZ|DEBUG|ELECTORATE_.*|npm_config_node_options)$/iu;

const pnpPreloads = /--[a-z-]+[ =](?:"[^"]*\.pnp\.[^"]*"|\S*\.pnp\.\S*)/gu;

/** Returns the variables for a run of AVA. `TEST_NODE_OPTIONS` passes flags on purpose. */
export function testEnvironment(given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  // The tests of the package may need extra CAs and a proxy to reach the registry, but their own servers must not go
  // through the proxy.
  const direct = [given['no_proxy'] ?? given['NO_PROXY'], 'localhost,127.0.0.1,::1']
    .filter(Boolean)
    .join(',');
  return {
    ...Object.fromEntries(Object.entries(given).filter(([name]) => !personal.test(name))),
    // With Yarn Plug'n'Play, no package loads without the preloads.
    NODE_OPTIONS: given['TEST_NODE_OPTIONS'] ?? given['NODE_OPTIONS']?.match(pnpPreloads)?.join(' '),
    LANG: 'C.UTF-8',
    TZ: 'UTC',
    no_proxy: direct,
    NO_PROXY: direct,
  };
}
