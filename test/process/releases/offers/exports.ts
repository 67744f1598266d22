/**
 * The exports of the package: its entry points, and the declarations of `caudal/testing`. A type that a function takes is an input, so it
 * may only get wider. Every other type is an output, so it may only get narrower. Members of unions are compared by their text.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import { parseSync } from 'rolldown/utils';
import { isolatedDeclarationSync } from 'rolldown/experimental';
import type { NamedOffer } from './offer.ts';

const entry = 'cli/testing/testing.ts';

type Signature = Pick<ESTree.Function, 'params' | 'returnType'>;

class Declarations {
  readonly #code: string;
  readonly #byName = new Map<string, ESTree.Declaration>();
  readonly #inputs = new Set<string>();

  constructor(source: string) {
    this.#code = isolatedDeclarationSync(entry, source).code.replace(/\/\*\*.*?\*\//gs, '');
    for (const statement of parseSync('testing.d.ts', this.#code).program.body) {
      if (statement.type !== 'ExportNamedDeclaration' || statement.declaration === null) continue;
      const { declaration } = statement;
      const id =
        declaration.type === 'VariableDeclaration' ? declaration.declarations[0]!.id : declaration.id;
      this.#byName.set(/^\w+/.exec(this.#textOf(id!))![0], declaration);
    }
    for (const declaration of this.#byName.values())
      if (declaration.type === 'TSDeclareFunction')
        for (const one of declaration.params) this.#markInputs(one);
  }

  offers(module: string): readonly NamedOffer[] {
    return [...this.#byName].flatMap(([name, declaration]): readonly NamedOffer[] => {
      const path = `${module} ${name}`;
      const isInput = this.#inputs.has(name);
      if (declaration.type === 'TSDeclareFunction') return this.#ofFunction(path, declaration);
      if (declaration.type === 'TSInterfaceDeclaration') return this.#ofInterface(path, declaration, isInput);
      if (declaration.type !== 'TSTypeAliasDeclaration')
        return [[path, { has: [this.#textOf(declaration)] }]];
      const types = this.#membersOf(declaration.typeAnnotation);
      return [[path, isInput ? { types } : { returns: types }]];
    });
  }

  #textOf({ start, end }: ESTree.Span): string {
    return this.#code.slice(start, end).replace(/\s+/g, ' ');
  }

  #markInputs(node: ESTree.Span): void {
    for (const word of this.#textOf(node).match(/\w+/g) ?? []) {
      const declaration = this.#byName.get(word);
      if (declaration === undefined || this.#inputs.has(word)) continue;
      this.#inputs.add(word);
      this.#markInputs(declaration);
    }
  }

  #membersOf(type: ESTree.TSType): readonly string[] {
    return (type.type === 'TSUnionType' ? type.types : [type]).map((one) => this.#textOf(one));
  }

  #ofFunction(path: string, { params, returnType }: Signature): readonly NamedOffer[] {
    const named = params.filter((one) => one.type === 'Identifier');
    const rules = named.flatMap(({ optional }, at) => (optional ? [] : [`required argument ${at + 1}`]));
    return [
      [path, { rules, returns: this.#membersOf(returnType!.typeAnnotation) }],
      ...named.map(
        ({ typeAnnotation }, at): NamedOffer => [
          `${path} argument ${at + 1}`,
          { types: this.#membersOf(typeAnnotation!.typeAnnotation) },
        ],
      ),
    ];
  }

  #ofInterface(path: string, node: ESTree.TSInterfaceDeclaration, isInput: boolean): readonly NamedOffer[] {
    const rules: string[] = [];
    const members = node.body.body.flatMap((member): readonly NamedOffer[] => {
      if (member.type !== 'TSMethodSignature' && member.type !== 'TSPropertySignature')
        return [[`${path} ${this.#textOf(member)}`, {}]];
      const name = this.#textOf(member.key);
      if (isInput && !member.optional) rules.push(`required ${name}`);
      if (member.type === 'TSMethodSignature') return this.#ofFunction(`${path}.${name}`, member);
      const types = this.#membersOf(member.typeAnnotation!.typeAnnotation);
      const returns = member.optional ? [...new Set([...types, 'undefined'])] : types;
      return [[`${path}.${name}`, isInput ? { types } : { returns }]];
    });
    return [[path, { rules, has: node.extends.map((base) => `the base ${this.#textOf(base)}`) }], ...members];
  }
}

export const offersOfModule = (name: string, source: string): readonly NamedOffer[] =>
  new Declarations(source).offers(name);

export function exportOffers(root: string): readonly NamedOffer[] {
  // The first two releases have no exports.
  if (!existsSync(join(root, entry))) return [];
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, string | object>>;
  };
  return [
    ...Object.entries(exports).map(
      ([path, target]): NamedOffer => [
        `export caudal${path.slice(1)}`,
        { has: typeof target === 'string' ? [] : Object.keys(target) },
      ],
    ),
    ...offersOfModule('export caudal/testing', readFileSync(join(root, entry), 'utf8')),
  ];
}
