// The rules for which the linter has no built-in one. `oxlint.config.ts` says where each applies.

/** Forbids `12n` and `BigInt`. */
const noBigint = {
  create: (context) => ({
    'Literal[bigint], Identifier[name="BigInt"]': (node) =>
      context.report({ node, message: 'Use number for offsets and ids, or Long for a value of a client.' }),
  }),
};

const withoutTypes = (node) =>
  node?.type === 'TSAsExpression' || node?.type === 'TSSatisfiesExpression'
    ? withoutTypes(node.expression)
    : node;

/**
 * Forbids `const [a, b] = [x, y]`, because the reader must count positions to find the value of a name.
 * A list with a spread, as in `const [first] = [...set]`, has no such pairs, and is allowed.
 */
const noPackedDeclaration = {
  create: (context) => ({
    VariableDeclarator: (node) => {
      const values = withoutTypes(node.init);
      if (node.id.type !== 'ArrayPattern' || values?.type !== 'ArrayExpression') return;
      if (values.elements.some((element) => element?.type === 'SpreadElement')) return;
      context.report({ node, message: 'Declare each name in a statement of its own.' });
    },
  }),
};

export default {
  meta: { name: 'caudal' },
  rules: { 'no-bigint': noBigint, 'no-packed-declaration': noPackedDeclaration },
};
