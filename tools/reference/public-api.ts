/** Reads the public API, with its doc comments, from the TypeScript sources. */
import { Project, ts } from 'ts-morph';
import { docOf, type Doc } from './doc-comment.js';

/** A data property or option. Nested objects are flattened, with dots in `path`. */
export interface Field {
  readonly path: string;
  readonly isOptional: boolean;
  readonly type: string;
  readonly doc: Doc;
  /** The types of this package that `type` mentions. */
  readonly references: readonly ts.Symbol[];
}

/** A method or accessor, or one variant of a union type. */
export interface Member {
  readonly name: string;
  readonly signature: string;
  readonly doc: Doc;
  /** The properties of an object, or the options that a function declares in its parameters. */
  readonly fields: readonly Field[];
  /** The types of this package that `signature` mentions. */
  readonly references: readonly ts.Symbol[];
}

/** A top-level function, class or type. */
export interface Item extends Member {
  readonly symbol: ts.Symbol;
  /** The absolute path of its source. */
  readonly file: string;
  /** Whether it exists at run time. */
  readonly isValue: boolean;
  readonly methods: readonly Member[];
  readonly variants: readonly Member[];
}

/** The types that compute an options object from an option table. */
const tableTypes = new Set(['OptionsOf', 'ResolvedOptions']);

/** Describes the symbols that a set of entry points export or mention. */
export class PublicApi {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  readonly #items = new Map<ts.Symbol, Item>();

  constructor(entryFiles: readonly string[]) {
    const project = new Project({
      compilerOptions: {
        module: ts.ModuleKind.NodeNext,
        lib: ['lib.es2023.d.ts'],
        strict: true,
        types: ['node'],
      },
    });
    for (const file of entryFiles) project.addSourceFileAtPath(file);
    project.resolveSourceFileDependencies();
    this.#program = project.getProgram().compilerObject;
    this.#checker = this.#program.getTypeChecker();
  }

  /** Returns the module doc and the exports of an entry point, classes and functions first, then by name. */
  moduleOf(file: string): { readonly doc: Doc; readonly exports: readonly Item[] } {
    const source = this.#program.getSourceFile(file);
    const module = source && this.#checker.getSymbolAtLocation(source);
    if (source === undefined || module === undefined) throw new Error(`${file} is not a module`);
    const exports = this.#checker
      .getExportsOfModule(module)
      .map((symbol) => this.itemOf(this.#resolve(symbol)))
      .toSorted((a, b) => Number(b.isValue) - Number(a.isValue) || a.name.localeCompare(b.name, 'en'));
    return { doc: docOf(source), exports };
  }

  /** Returns the same object for each call with a symbol. */
  itemOf(symbol: ts.Symbol): Item {
    const item = this.#items.get(symbol) ?? this.#describe(symbol);
    this.#items.set(symbol, item);
    return item;
  }

  /** Returns the roots and all that they mention, depth first. It skips what only a refused item mentions. */
  reachableFrom(roots: readonly Item[], accepts: (item: Item) => boolean = () => true): Item[] {
    const found = new Set<Item>();
    const visit = (item: Item): void => {
      if (found.has(item) || !accepts(item)) return;
      found.add(item);
      const members = [item, ...item.methods, ...item.variants];
      const parts = [...members, ...members.flatMap(({ fields }) => fields)];
      for (const symbol of parts.flatMap(({ references }) => references)) visit(this.itemOf(symbol));
    };
    for (const root of roots) visit(root);
    return [...found];
  }

  #describe(symbol: ts.Symbol): Item {
    const [node] = symbol.declarations ?? [];
    if (node === undefined) throw new Error(`${symbol.name} has no declaration`);
    const item: Item = {
      name: ts.getNameOfDeclaration(node)?.getText() ?? symbol.name,
      symbol,
      file: node.getSourceFile().fileName,
      isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0,
      doc: docOf(node),
      signature: '',
      references: [],
      fields: [],
      methods: [],
      variants: [],
    };
    if (ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) {
      const type = this.#checker.getDeclaredTypeOfSymbol(symbol);
      const head = node.getText().slice(0, node.members.pos - node.getStart() - 1);
      const signature = node.typeParameters !== undefined || item.isValue ? tidied(head) : '';
      return { ...item, signature, fields: this.#fieldsOf(type), methods: this.#methodsOf(node, type) };
    }
    if (ts.isTypeAliasDeclaration(node) && node.typeParameters === undefined) {
      const variants = this.#variantsOf(node.type);
      // A union that only extends another, such as `BurdenInput`, is printed as it is written.
      if (variants.length > 0 && variants.at(-1)?.doc.text !== '') return { ...item, variants };
      const type = this.#checker.getTypeAtLocation(node);
      const written = node.type.getText();
      if (this.#isPlainObject(type) && !written.includes('Record<'))
        return { ...item, fields: this.#fieldsOf(type) };
      if (type.isUnion() && written.includes('['))
        return { ...item, signature: `type ${item.name} = ${this.#inferred(type).type}` };
    }
    return { ...item, ...this.#memberOf(node) };
  }

  #methodsOf(node: ts.ClassDeclaration | ts.InterfaceDeclaration, type: ts.Type): Member[] {
    const inherited = type.getProperties().flatMap((property) => property.declarations ?? []);
    return [...new Set<ts.Declaration>([...node.members, ...inherited])]
      .filter((member) => ts.isFunctionLike(member) && !ts.isIndexSignatureDeclaration(member))
      .filter((member) => isPublic(member))
      .map((member) => this.#memberOf(member));
  }

  /** The signature is the declaration as written, without its body. */
  #memberOf(node: ts.Declaration): Member {
    const { body } = node as { readonly body?: ts.Node };
    const parts: ts.Node[] = [];
    node.forEachChild((child) => void (child === body || parts.push(child)));
    const literals = parts.filter(ts.isParameter).flatMap(descendantsOf).filter(ts.isTypeLiteralNode);
    const options = literals.flatMap((literal) => this.#fieldsOf(this.#checker.getTypeFromTypeNode(literal)));
    return {
      name: ts.getNameOfDeclaration(node)?.getText() ?? 'constructor',
      signature: tidied(node.getText().slice(0, (body?.getStart() ?? node.end) - node.getStart())),
      doc: docOf(node),
      fields: options.filter(({ doc }) => doc.text !== ''),
      references: parts.flatMap((part) => this.#referencesIn(part)),
    };
  }

  /** Names each variant after its literal, or after that of its first literal field. Nested unions are flattened. */
  #variantsOf(union: ts.TypeNode): Member[] {
    if (!ts.isUnionTypeNode(union)) return [];
    return union.types.flatMap((variant, index): readonly Member[] => {
      const [symbol] = ts.isTypeReferenceNode(variant) ? this.#referencesIn(variant) : [];
      const named = symbol && this.itemOf(symbol);
      if (named !== undefined && named.variants.length > 0) return named.variants;
      const type = this.#checker.getTypeFromTypeNode(variant);
      const fields = this.#isPlainObject(type) ? this.#fieldsOf(type) : [];
      const tag = fields.find((field) => /^'\w+'$/u.test(field.type));
      // A variant's comment precedes the `|` in front of it.
      const own = docOf(union, union.types[index - 1]?.end ?? union.pos);
      const docs = tag === undefined ? [] : [own, named?.doc, tag.doc];
      const member = {
        name: (tag?.type ?? tidied(variant.getText())).replaceAll("'", ''),
        signature: '',
        doc: docs.find((doc) => doc?.text) ?? own,
        fields: fields.filter((field) => field !== tag),
        references: [],
      };
      return [member];
    });
  }

  #fieldsOf(type: ts.Type, prefix = ''): Field[] {
    return type.getProperties().flatMap((property) => {
      const [node] = property.declarations ?? [];
      if (node !== undefined && (ts.isFunctionLike(node) || !isPublic(node))) return [];
      const field = {
        path: `${prefix}${property.name}`,
        isOptional: (property.flags & ts.SymbolFlags.Optional) !== 0,
        doc: node ? docOf(node) : { text: '', tags: [] },
      };
      const written = node && (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node)) && node.type;
      if (written && !ts.isIndexedAccessTypeNode(written)) return this.#writtenField(field, written);
      // The type of an option is computed from its table entry.
      const own = this.#checker.getTypeOfSymbol(property);
      const group = partsOf(own).find((part) => tableTypes.has(part.aliasSymbol?.name ?? ''));
      const members = group && !written ? this.#fieldsOf(group, `${field.path}.`) : [];
      return [{ ...field, ...this.#inferred(own, group) }, ...members];
    });
  }

  /** Flattens an inline object type into further fields, so that its doc comments are shown. */
  #writtenField(field: Omit<Field, 'type' | 'references'>, type: ts.TypeNode): Field[] {
    const literals = descendantsOf(type).filter(ts.isTypeLiteralNode);
    const [inline] = literals;
    const hasDocs = literals.some(({ members }) => members.some((member) => docOf(member).text !== ''));
    const text = oneLine(type.getText());
    if (inline === undefined || !hasDocs || inline.members.some(ts.isIndexSignatureDeclaration))
      return [{ ...field, type: text, references: this.#referencesIn(type) }];
    const nested = this.#fieldsOf(this.#checker.getTypeFromTypeNode(inline), `${field.path}.`);
    return [{ ...field, type: text.replace(oneLine(inline.getText()), 'object'), references: [] }, ...nested];
  }

  #inferred(type: ts.Type, group?: ts.Type): Pick<Field, 'type' | 'references'> {
    const references: ts.Symbol[] = [];
    const parts = partsOf(type).map((part) => {
      if (part === group) return 'object';
      const node = part.getSymbol()?.declarations?.[0];
      // The checker forgets the name of a union of objects, such as `Delay`, once it is part of another union.
      const alias = node && ts.isUnionTypeNode(node.parent) ? node.parent.parent : undefined;
      if (alias === undefined || !ts.isTypeAliasDeclaration(alias))
        return this.#checker.typeToString(part, undefined, ts.TypeFormatFlags.NoTruncation);
      references.push(this.#checker.getSymbolAtLocation(alias.name) as ts.Symbol);
      return alias.name.text;
    });
    const text = [...new Set(parts)].join(' | ').replace('false | true', 'boolean').replaceAll('"', "'");
    return { type: oneLine(text), references };
  }

  #referencesIn(root: ts.Node): ts.Symbol[] {
    return descendantsOf(root)
      .filter(ts.isTypeReferenceNode)
      .flatMap((node) => this.#checker.getSymbolAtLocation(node.typeName) ?? [])
      .map((symbol) => this.#resolve(symbol))
      .filter(({ name, declarations: [node] = [] }) => {
        return node && isOurs(node) && !ts.isTypeParameterDeclaration(node) && !tableTypes.has(name);
      });
  }

  #isPlainObject(type: ts.Type): boolean {
    if (type.isIntersection()) return type.types.every((part) => this.#isPlainObject(part));
    const isObject = (type.flags & ts.TypeFlags.Object) !== 0 && !this.#checker.isArrayLikeType(type);
    return isObject && type.getProperties().length > 0;
  }

  #resolve(symbol: ts.Symbol): ts.Symbol {
    // A constant of the type `typeof f` wraps that function, and shares its documentation.
    const declared = symbol.valueDeclaration;
    if (declared && ts.isVariableDeclaration(declared) && declared.type && ts.isTypeQueryNode(declared.type))
      return this.#checker.getSymbolAtLocation(declared.type.exprName) ?? symbol;
    return (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : this.#checker.getAliasedSymbol(symbol);
  }
}

function descendantsOf(node: ts.Node): ts.Node[] {
  const found = [node];
  node.forEachChild((child) => void found.push(...descendantsOf(child)));
  return found;
}

/** Returns the members of a union apart from `undefined`, or the type itself. */
function partsOf(type: ts.Type): ts.Type[] {
  return (type.isUnion() ? type.types : [type]).filter(({ flags }) => (flags & ts.TypeFlags.Undefined) === 0);
}

function isOurs(node: ts.Node): boolean {
  return !node.getSourceFile().isDeclarationFile;
}

function isPublic(node: ts.Declaration): boolean {
  const isHidden =
    (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
  return isOurs(node) && !isHidden && !ts.getNameOfDeclaration(node)?.getText().startsWith('#');
}

/** Puts a declaration on one line, without the keywords that tell a caller nothing. */
function tidied(declaration: string): string {
  return oneLine(declaration)
    .replace(/^export (?:default )?/u, '')
    .replace(/^(static )?async /u, '$1')
    .replace(/;$/u, '');
}

function oneLine(code: string): string {
  return code
    .replaceAll(/\/\*[\s\S]*?\*\/|\/\/ .*/gu, '')
    .replaceAll(/\s+/gu, ' ')
    .replaceAll(/\breadonly | \| undefined|(?<=[(<]) |,? (?=[)>])|[,;](?= \})|(?<=^ ?|[=:] )\| /gu, '')
    .trim();
}
