/** The latest release before the version in `package.json`. It is the only one that the tests build and compare with. */
export const release = { version: '3.0.0', commit: 'dc0c71a0' } as const;
