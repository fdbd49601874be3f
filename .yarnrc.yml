# The native TypeScript compiler cannot find packages through Plug'n'Play, which is the default of Yarn 2 and later.
nodeLinker: node-modules
