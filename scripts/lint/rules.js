// The project's own lint rules. `.oxlintrc.json` says where each applies.

/** Code in the pure folders is synchronous, so `async` and `await` are forbidden there. */
const noAsync = {
  create: (context) => {
    const report = (node) =>
      context.report({ node, message: 'Code in pure folders is synchronous: no async, no await.' });
    const onFunction = (node) => {
      if (node.async) report(node);
    };
    return {
      FunctionDeclaration: onFunction,
      FunctionExpression: onFunction,
      ArrowFunctionExpression: onFunction,
      AwaitExpression: report,
    };
  },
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
  rules: { 'no-async': noAsync, 'no-packed-declaration': noPackedDeclaration },
};
