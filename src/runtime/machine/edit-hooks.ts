/** The module hook of `edited-module.ts`. `module.register` runs it on a thread of its own. */
import '../../base/process/linked-coverage.js';

/** The query parameter that gives an edited module a URL which Node.js has not cached. */
export const editParameter = 'electorate-edit';

/** Passes the parameter on to relative imports. It serves as a synchronous and an asynchronous hook. */
export function resolve<C extends { readonly parentURL?: string | undefined }, R>(
  specifier: string,
  context: C,
  next: (specifier: string, context: C) => R,
): R {
  const edit = URL.parse(context.parentURL ?? '')?.searchParams.get(editParameter);
  const isEdited = edit && /^\.\.?\/[^?#]*$/u.test(specifier);
  return next(isEdited ? `${specifier}?${editParameter}=${edit}` : specifier, context);
}
