/**
 * Lists the changes between two versions of a module's declarations that break a program. The compiler's own
 * assignability does not serve: it accepts the removal of an optional field, and refuses every new event.
 */
import { ts } from 'ts-morph';

/**
 * How a program uses a type. It `reads` results and events, and `writes` arguments. An exported type that the program
 * merely `names` must keep its parts, but may accept more.
 */
type Use = 'reads' | 'writes' | 'names';

/** Returns one sentence for each break, such as `ClusterEvent(voteRefused).term is gone`. */
export function declarationBreaks(program: ts.Program, oldFile: string, newFile: string): string[] {
  const checker = program.getTypeChecker();
  const exportsOf = (file: string): Map<string, ts.Symbol> => {
    const source = program.getSourceFile(file);
    const module = source === undefined ? undefined : checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is no module of the program`);
    return new Map(
      checker
        .getExportsOfModule(module)
        .map((one) => [one.name, one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one]),
    );
  };
  const current = exportsOf(newFile);
  const comparison = new Comparison(program);
  const breaks = [...exportsOf(oldFile)].flatMap(([name, old]) => {
    const now = current.get(name);
    const meanings = [
      [ts.SymbolFlags.Value, 'reads', (symbol: ts.Symbol) => checker.getTypeOfSymbol(symbol)],
      [ts.SymbolFlags.Type, 'names', (symbol: ts.Symbol) => checker.getDeclaredTypeOfSymbol(symbol)],
    ] as const;
    return meanings.flatMap(([meaning, use, typeOf]) => {
      if (!(old.flags & meaning)) return [];
      if (now === undefined || !(now.flags & meaning)) return [`${name} is gone`];
      return comparison.types(typeOf(old), typeOf(now), use, name);
    });
  });
  return [...new Set(breaks)];
}

class Comparison {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  /** The breaks of each pair of types, so that recursive types end and a break is reported under one path. */
  readonly #known = new Map<ts.Type, Map<ts.Type, Partial<Record<Use, string[]>>>>();

  constructor(program: ts.Program) {
    this.#program = program;
    this.#checker = program.getTypeChecker();
  }

  types(old: ts.Type, now: ts.Type, use: Use, path: string): string[] {
    // A program that names a generic type gets the default of a new type parameter.
    if (now.isTypeParameter() && !old.isTypeParameter()) now = now.getDefault() ?? now;
    if (old === now || old.flags & (ts.TypeFlags.Instantiable | ts.TypeFlags.Never)) return [];
    if (use === 'writes' ? isAnything(now) : isAnything(old)) return [];
    const pairs = this.#known.get(old) ?? new Map<ts.Type, Partial<Record<Use, string[]>>>();
    const uses = pairs.get(now) ?? {};
    const known = uses[use];
    if (known !== undefined) return known;
    const breaks = (): string[] =>
      old.isUnion() || now.isUnion() ? this.#unions(old, now, use, path) : this.#single(old, now, use, path);
    // Only objects can be recursive, and a primitive's break belongs to each place that has it.
    if (membersOf(old).every((member) => kindOf(member) !== 'object')) return breaks();
    this.#known.set(old, pairs.set(now, uses));
    uses[use] = [];
    return (uses[use] = [...new Set(breaks())]);
  }

  /** Each old member needs a counterpart. New literals and new tagged objects, such as events, break no reader. */
  #unions(old: ts.Type, now: ts.Type, use: Use, path: string): string[] {
    const lost = membersOf(old).flatMap((member) => {
      const tags = this.#tagsOf(member);
      return (tags.length === 0 ? [null] : tags).flatMap((tag) => {
        const place = tag === null ? path : `${path}(${tag})`;
        const [closest] = membersOf(now)
          .flatMap((other) => membersOf((other.isTypeParameter() && other.getDefault()) || other))
          .filter((other) => kindOf(other) === kindOf(member))
          .filter((other) => tag === null || this.#tagsOf(other).includes(tag))
          .map((other) => this.types(member, other, use, place))
          .toSorted((a, b) => a.length - b.length);
        if (closest !== undefined) return closest;
        if (tag !== null) return [`${place} is gone`];
        // A reader still compiles if a value is no longer missing.
        if (use === 'reads' && isMissing(member)) return [];
        return [`${path} no longer includes ${this.#checker.typeToString(member)}`];
      });
    });
    const kinds = new Set(membersOf(old).map(kindOf));
    const added = use === 'reads' ? membersOf(now).filter((member) => !kinds.has(kindOf(member))) : [];
    return [...lost, ...added.map((member) => `${path} can now be ${this.#checker.typeToString(member)}`)];
  }

  #single(old: ts.Type, now: ts.Type, use: Use, path: string): string[] {
    const text = (type: ts.Type): string => this.#checker.typeToString(type);
    const changed = [`${path} has changed from ${text(old)} to ${text(now)}`];
    if (old.flags & ts.TypeFlags.Void) return [];
    if (kindOf(old) !== kindOf(now)) return changed;
    if (kindOf(old) !== 'object') {
      if (now.flags & ts.TypeFlags.Literal && text(old) !== text(now)) return changed;
      // An intersection with a primitive is a brand, such as `NodeId`.
      const [given, expected] = use === 'writes' ? [old, now] : [now, old];
      return expected.isIntersection() && !given.isIntersection() ? changed : [];
    }
    if (!this.#isBuiltIn(old)) return this.#objects(old, now, use, path);
    const [before, after] = [old, now].map((type) => this.#argumentsOf(type)) as [ts.Type[], ts.Type[]];
    const isArray = this.#checker.isArrayLikeType(old) && this.#checker.isArrayLikeType(now);
    if (old.symbol !== now.symbol && !isArray) return changed;
    return before.flatMap((one, at) => this.types(one, after[at] ?? after[0] ?? one, use, `${path}[]`));
  }

  #objects(old: ts.Type, now: ts.Type, use: Use, path: string): string[] {
    const checker = this.#checker;
    const before = fieldsOf(old);
    const after = fieldsOf(now);
    // A program may build any type but a class, as a test does with a fake status.
    const isBuilt = ((old.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) === 0;
    const breaks = [...before].flatMap(([name, field]) => {
      const other = after.get(name);
      const place = `${path}.${name}`;
      if (other === undefined) return [`${place} is gone`];
      if ((use === 'writes' || isBuilt) && isOptional(field) && !isOptional(other))
        return [`${place} is now required`];
      return this.types(checker.getTypeOfSymbol(field), checker.getTypeOfSymbol(other), use, place);
    });
    if (isBuilt)
      for (const [name, field] of after)
        if (!before.has(name) && !isOptional(field)) breaks.push(`${path}.${name} is new and required`);
    const oldValues = old.getStringIndexType();
    const newValues = now.getStringIndexType();
    if (oldValues !== undefined)
      breaks.push(
        ...(newValues === undefined
          ? [`${path}[] is gone`]
          : this.types(oldValues, newValues, use, `${path}[]`)),
      );
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct])
      for (const signature of checker.getSignaturesOfType(old, kind).filter(isPublic)) {
        const [closest = [`${path} can no longer be called`]] = checker
          .getSignaturesOfType(now, kind)
          .filter(isPublic)
          .map((other) => this.#signatures(signature, other, use, path))
          .toSorted((a, b) => a.length - b.length);
        breaks.push(...closest);
      }
    return use === 'reads' ? [...breaks, ...this.#extracted(old, now, path)] : breaks;
  }

  /** `Parameters<typeof f>` is the only name of an options type that is not exported. It takes the last overload. */
  #extracted(old: ts.Type, now: ts.Type, path: string): string[] {
    const checker = this.#checker;
    const [before = [], after = []] = [old, now].map((type) => type.getCallSignatures().at(-1)?.parameters);
    const typeOf = (parameter: ts.Symbol): ts.Type => checker.getTypeOfSymbol(parameter).getNonNullableType();
    return before.flatMap((parameter, at) => {
      const type = typeOf(parameter);
      const other = after[at];
      const declaration = (type.aliasSymbol ?? type.getSymbol())?.declarations?.[0];
      if (other === undefined || declaration === undefined || !typeOf(other).isUnion()) return [];
      if (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Export || this.#isBuiltIn(type))
        return [];
      const lost = type.getProperties().filter(({ name }) => typeOf(other).getProperty(name) === undefined);
      return lost.map(({ name }) => `Parameters<${path}>[${at}].${name} is gone`);
    });
  }

  /** A function that the program writes is a callback, so the directions of its parameters and result are swapped. */
  #signatures(old: ts.Signature, now: ts.Signature, use: Use, path: string): string[] {
    const checker = this.#checker;
    const isCallback = use === 'writes';
    const isRequired = ({ valueDeclaration: node }: ts.Symbol): boolean =>
      node !== undefined &&
      ts.isParameter(node) &&
      !checker.isOptionalParameter(node) &&
      !node.dotDotDotToken;
    const breaks = old.parameters.flatMap((parameter, at) => {
      const place = `${path}(${parameter.name})`;
      if (at >= now.parameters.length) return [`${place} is gone`];
      // For a rest parameter, this is the type of one element.
      const before = old.getTypeParameterAtPosition(at);
      const after = now.getTypeParameterAtPosition(at);
      return this.types(before, after, isCallback ? 'reads' : use === 'names' ? 'names' : 'writes', place);
    });
    const required = old.parameters.filter(isRequired).length;
    if (!isCallback)
      for (const parameter of now.parameters.slice(required).filter(isRequired))
        breaks.push(`${path}(${parameter.name}) is now required`);
    return [...breaks, ...this.types(old.getReturnType(), now.getReturnType(), use, `${path}()`)];
  }

  /** Returns the literals of the field `type`, which tells the members of a union apart. */
  #tagsOf(type: ts.Type): string[] {
    const field = kindOf(type) === 'object' ? type.getProperty('type') : undefined;
    const values = field === undefined ? [] : membersOf(this.#checker.getTypeOfSymbol(field));
    return values.flatMap((value) => (value.isStringLiteral() ? [value.value] : []));
  }

  /** Whether this is an array, or a class or interface of JavaScript or Node.js, such as `Promise`. */
  #isBuiltIn(type: ts.Type): boolean {
    if (this.#checker.isArrayLikeType(type)) return true;
    const { flags = 0, declarations = [] } = type.getSymbol() ?? {};
    const source = declarations[0]?.getSourceFile();
    if (source === undefined || !(flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface))) return false;
    return this.#program.isSourceFileDefaultLibrary(source) || source.fileName.includes('/@types/');
  }

  #argumentsOf(type: ts.Type): ts.Type[] {
    const isReference = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference;
    return isReference ? [...this.#checker.getTypeArguments(type as ts.TypeReference)] : [];
  }
}

function membersOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

const kinds = [
  'StringLike',
  'NumberLike',
  'BooleanLike',
  'BigIntLike',
  'Null',
  'VoidLike',
  'Unknown',
] as const;

function kindOf(type: ts.Type): string {
  const parts = type.isIntersection() ? type.types : [type];
  return kinds.find((kind) => parts.some(({ flags }) => flags & ts.TypeFlags[kind])) ?? 'object';
}

function isAnything({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;
}

function isMissing({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Null | ts.TypeFlags.Undefined)) !== 0;
}

function isOptional({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Optional) !== 0;
}

function isPublic({ declaration }: { declaration?: ts.Node | undefined }): boolean {
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
  return declaration === undefined || !(ts.getCombinedModifierFlags(declaration as ts.Declaration) & hidden);
}

function fieldsOf(type: ts.Type): Map<string, ts.Symbol> {
  const fields = type
    .getProperties()
    .filter(
      ({ name, valueDeclaration }) => !name.startsWith('#') && isPublic({ declaration: valueDeclaration }),
    );
  // The name of a field such as `[Symbol.asyncDispose]` ends in an id that differs between declarations.
  return new Map(fields.map((field) => [field.name.replace(/^__@(\w+)@\d+$/u, '[$1]'), field]));
}
