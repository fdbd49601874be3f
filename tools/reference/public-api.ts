/** Reads the public API, with its doc comments, from the TypeScript sources. */
import { Project, ts } from 'ts-morph';
import { docOf, type Doc } from './doc-comment.js';

/** A method or accessor of a class or interface, or one variant of a union type. */
export interface Member {
  readonly name: string;
  readonly signature: string;
  readonly doc: Doc;
  readonly fields: readonly Field[];
}

/** A data property or option. Nested objects are flattened, with dots in `name`. */
export interface Field {
  readonly name: string;
  readonly type: string;
  readonly doc: Doc;
  /** Where the field is declared. Types that derive from one another share it. */
  readonly declaration: ts.Declaration | undefined;
}

/** A top-level function, class, constant or type. */
export interface Item extends Member {
  readonly symbol: ts.Symbol;
  readonly methods: readonly Member[];
  readonly variants: readonly Member[];
  /** The types of this package that the item mentions. */
  readonly references: ReadonlySet<ts.Symbol>;
}

/**
 * Types that public signatures mention but that are no part of the API: the raw inputs of a node, which some events
 * name for debugging, and the type-level helpers of option tables.
 */
const opaqueTypes = new Set(['Input', 'Mail', 'Message', 'OptionsOf', 'ResolvedOptions']);

/** Describes the symbols that a set of entry points export. */
export class PublicApi {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  /** Collects the references of the item that is being described. */
  #references = new Set<ts.Symbol>();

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
  moduleOf(file: string): { readonly doc: Doc; readonly exports: readonly ts.Symbol[] } {
    const source = this.#program.getSourceFile(file);
    const module = source && this.#checker.getSymbolAtLocation(source);
    if (source === undefined || module === undefined) throw new Error(`${file} is not a module`);
    const exports = this.#checker.getExportsOfModule(module).map((symbol) => this.#resolve(symbol));
    const sorted = exports.toSorted(
      (a, b) => Number(isValue(b)) - Number(isValue(a)) || a.name.localeCompare(b.name, 'en'),
    );
    return { doc: docOf(source), exports: sorted };
  }

  describe(symbol: ts.Symbol): Item {
    const [node] = symbol.declarations ?? [];
    if (node === undefined) throw new Error(`${symbol.name} has no declaration`);
    this.#references = new Set();
    const item = {
      name: (ts.getNameOfDeclaration(node)?.getText() ?? symbol.name) as string,
      symbol,
      doc: docOf(ts.isVariableDeclaration(node) ? node.parent.parent : node),
      references: this.#references,
      signature: '',
      fields: [],
      methods: [],
      variants: [],
    };
    if (ts.isTypeAliasDeclaration(node)) {
      const variants = this.#variantsOf(node.type);
      if (variants.length > 0) return { ...item, variants };
      const type = this.#checker.getTypeAtLocation(node);
      if (
        node.typeParameters === undefined &&
        this.#isPlainObject(type) &&
        !node.type.getText().includes('Record<')
      )
        return { ...item, fields: this.#fieldsOf(type) };
      if (node.typeParameters === undefined && type.isUnion() && node.type.getText().includes('['))
        return { ...item, signature: `type ${item.name} = ${this.#inferredText(type)}` };
    }
    if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node))
      return { ...item, signature: this.#signatureOf(node) };
    const type = this.#checker.getDeclaredTypeOfSymbol(symbol);
    const isGeneric = node.typeParameters !== undefined;
    const head = node.getText().slice(0, node.members.pos - node.getStart() - 1);
    return {
      ...item,
      signature: isGeneric || ts.isClassDeclaration(node) ? withoutExport(head) : '',
      fields: this.#fieldsOf(type),
      methods: this.#methodsOf(node, type),
    };
  }

  #methodsOf(node: ts.ClassDeclaration | ts.InterfaceDeclaration, type: ts.Type): Member[] {
    const inherited = type.getProperties().flatMap((property) => property.declarations ?? []);
    return [...new Set<ts.Declaration>([...node.members, ...inherited])]
      .filter((member) => ts.isFunctionLike(member) && !ts.isIndexSignatureDeclaration(member))
      .filter((member) => isPublic(member))
      .map((member) => this.#memberOf(member));
  }

  #memberOf(node: ts.Declaration): Member {
    const name = ts.getNameOfDeclaration(node)?.getText() ?? 'constructor';
    return { name, signature: this.#signatureOf(node), doc: docOf(node), fields: [] };
  }

  /** Returns no variants if the union is simple enough to print as it is written. */
  #variantsOf(type: ts.TypeNode): Member[] {
    if (!ts.isUnionTypeNode(type)) return [];
    const docs = type.types.map((_, index) => {
      // A variant's comment precedes the `|` in front of it.
      return docOf(type, type.types[index - 1]?.end ?? type.pos);
    });
    const isTagged = type.types.some((variant) => /^\{\s*readonly type:/u.test(variant.getText()));
    if (docs.every(({ text }) => text === '') && !isTagged) return [];
    return type.types.map((variant, index) => {
      const doc = docs[index] ?? docOf(variant);
      const resolved = this.#checker.getTypeFromTypeNode(variant);
      const fields =
        ts.isTypeReferenceNode(variant) || !this.#isPlainObject(resolved) ? [] : this.#fieldsOf(resolved);
      const tag = fields.find((field) => field.type.startsWith("'"));
      if (tag === undefined) return { name: this.#writtenText(variant), signature: '', doc, fields: [] };
      const name = `${tag.name}: ${tag.type}`;
      return {
        name,
        signature: '',
        doc: doc.text === '' ? tag.doc : doc,
        fields: fields.filter((field) => field !== tag),
      };
    });
  }

  #fieldsOf(type: ts.Type, prefix = ''): Field[] {
    return type.getProperties().flatMap((property) => {
      const [node] = property.declarations ?? [];
      if (node !== undefined && (ts.isFunctionLike(node) || !isPublic(node))) return [];
      const isOptional = (property.flags & ts.SymbolFlags.Optional) !== 0;
      const path = `${prefix}${property.name}`;
      const field = {
        name: `${path}${isOptional ? '?' : ''}`,
        declaration: node,
        doc: node ? docOf(node) : { text: '', tags: [] },
      };
      const own = this.#checker.getTypeOfSymbol(property);
      const written = node && (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node)) && node.type;
      if (written) return this.#writtenField(field, path, written);
      // The type of an option is computed from its table entry.
      const group = (own.isUnion() ? own.types : [own]).find((part) =>
        /^(?:OptionsOf|ResolvedOptions)$/u.test(part.aliasSymbol?.name ?? ''),
      );
      const text = this.#inferredText(own, group);
      return [{ ...field, type: text }, ...(group ? this.#fieldsOf(group, `${path}.`) : [])];
    });
  }

  /** Flattens an inline object type into further fields, so that its doc comments are shown. */
  #writtenField(field: Omit<Field, 'type'>, path: string, type: ts.TypeNode): Field[] {
    const literals = descendantsOf(type).filter(ts.isTypeLiteralNode);
    const [inline] = literals;
    const hasDocs = literals.some(({ members }) => members.some((member) => docOf(member).text !== ''));
    const text = this.#writtenText(type);
    if (inline === undefined || !hasDocs || inline.members.some(ts.isIndexSignatureDeclaration))
      return [{ ...field, type: text }];
    const nested = this.#fieldsOf(this.#checker.getTypeFromTypeNode(inline), `${path}.`);
    return [{ ...field, type: text.replace(this.#writtenText(inline), 'object') }, ...nested];
  }

  #inferredText(type: ts.Type, group?: ts.Type): string {
    const parts = (type.isUnion() ? type.types : [type])
      .filter(({ flags }) => (flags & ts.TypeFlags.Undefined) === 0)
      .map((part) => {
        if (part === group) return 'object';
        return this.#checker.typeToString(part, undefined, ts.TypeFormatFlags.NoTruncation);
      });
    return parts.join(' | ').replace('false | true', 'boolean').replaceAll('"', "'");
  }

  #writtenText(type: ts.TypeNode): string {
    this.#noteReferences(type);
    return withoutComments(type.getText())
      .replaceAll(/readonly (?=[\w[]+\??:)|\s+\| undefined/gu, '')
      .replaceAll(/\s+/gu, ' ')
      .replace(/^\| /u, '');
  }

  /** Returns the declaration as written, without its body or initializer. */
  #signatureOf(node: ts.Declaration): string {
    const { body, initializer } = node as { readonly body?: ts.Node; readonly initializer?: ts.Node };
    const hidden = body ?? initializer;
    node.forEachChild((child) => (child === hidden ? undefined : this.#noteReferences(child)));
    const text = node.getText().slice(0, (hidden?.getStart() ?? node.end) - node.getStart());
    const { character } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart());
    return withoutExport(withoutComments(text)).replaceAll(`\n${' '.repeat(character)}`, '\n');
  }

  #noteReferences(root: ts.Node): void {
    for (const node of descendantsOf(root).filter(ts.isTypeReferenceNode)) {
      const found = this.#checker.getSymbolAtLocation(node.typeName);
      const symbol = found && this.#resolve(found);
      const [declaration] = symbol?.declarations ?? [];
      if (opaqueTypes.has(symbol?.name ?? '')) continue;
      if (symbol && declaration && isOurs(declaration) && !ts.isTypeParameterDeclaration(declaration))
        this.#references.add(symbol);
    }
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

function isValue({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Value) !== 0;
}

function isOurs(node: ts.Node): boolean {
  return !node.getSourceFile().isDeclarationFile;
}

function isPublic(node: ts.Declaration): boolean {
  const isHidden =
    (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
  return isOurs(node) && !isHidden && !ts.getNameOfDeclaration(node)?.getText().startsWith('#');
}

function withoutComments(code: string): string {
  return code.replaceAll(/\s*\/\*[\s\S]*?\*\/|\s*\/\/ .*/gu, '');
}

function withoutExport(code: string): string {
  return code.replace(/^export (?:default )?/u, '').replace(/\s*[=;]?\s*$/u, '');
}
