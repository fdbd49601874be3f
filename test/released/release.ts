/** The latest release before the version in `package.json`. It is the only one that the tests build and compare with. */
export const release = { version: '2.0.0', commit: '4d83f310' } as const;
