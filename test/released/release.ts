/** The latest release before the version in `package.json`. It is the only one that the tests build and compare with. */
export const release = { version: '1.4.0', commit: 'f9d6a284' } as const;
