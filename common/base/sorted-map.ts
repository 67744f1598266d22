// An immutable map with string keys, sorted by code units. A new version shares all but O(log n) nodes with the previous one, so
// old and new versions can exist together at low cost. A metadata image with ten thousand topics needs this.
//
// Weight-balanced tree (Adams 1992; parameters 3 and 2 as proved by Hirai and Yamamoto 2011): no subtree is heavier than three
// times its sibling. The shape depends only on the keys, not on a hash, so no choice of names can make it slow.

interface Node<Value> {
  readonly key: string;
  readonly value: Value;
  readonly size: number;
  readonly left: Tree<Value>;
  readonly right: Tree<Value>;
}
type Tree<Value> = Node<Value> | undefined;

const delta = 3;
const ratio = 2;
const cachedSizeMin = 8;

const sizeOf = (tree: Tree<unknown>): number => (tree === undefined ? 0 : tree.size);

function join<Value>(entry: Node<Value>, left: Tree<Value>, right: Tree<Value>): Node<Value> {
  return { key: entry.key, value: entry.value, size: 1 + sizeOf(left) + sizeOf(right), left, right };
}

/** Like `join`, but rebalances after one subtree has grown or shrunk by one. */
function balance<Value>(entry: Node<Value>, left: Tree<Value>, right: Tree<Value>): Node<Value> {
  const leftSize = sizeOf(left);
  const rightSize = sizeOf(right);
  if (leftSize + rightSize > 1) {
    if (right !== undefined && rightSize > delta * leftSize) return rotateLeft(entry, left, right);
    if (left !== undefined && leftSize > delta * rightSize) return rotateRight(entry, left, right);
  }
  return join(entry, left, right);
}

function rotateLeft<Value>(entry: Node<Value>, left: Tree<Value>, right: Node<Value>): Node<Value> {
  const inner = right.left;
  if (inner === undefined || inner.size < ratio * sizeOf(right.right)) {
    return join(right, join(entry, left, inner), right.right);
  }
  return join(inner, join(entry, left, inner.left), join(right, inner.right, right.right));
}

function rotateRight<Value>(entry: Node<Value>, left: Node<Value>, right: Tree<Value>): Node<Value> {
  const inner = left.right;
  if (inner === undefined || inner.size < ratio * sizeOf(left.left)) {
    return join(left, left.left, join(entry, inner, right));
  }
  return join(inner, join(left, left.left, inner.left), join(entry, inner.right, right));
}

function insert<Value>(tree: Tree<Value>, key: string, value: Value): Node<Value> {
  if (tree === undefined) return { key, value, size: 1, left: undefined, right: undefined };
  if (key === tree.key) return { key, value, size: tree.size, left: tree.left, right: tree.right };
  if (key < tree.key) return balance(tree, insert(tree.left, key, value), tree.right);
  return balance(tree, tree.left, insert(tree.right, key, value));
}

/** `key` must exist. */
function remove<Value>(tree: Tree<Value>, key: string): Tree<Value> {
  if (tree === undefined) return undefined;
  if (key < tree.key) return balance(tree, remove(tree.left, key), tree.right);
  if (key > tree.key) return balance(tree, tree.left, remove(tree.right, key));
  if (tree.left === undefined) return tree.right;
  if (tree.right === undefined) return tree.left;
  const next = tree.left.size > tree.right.size ? last(tree.left) : first(tree.right);
  return next.key < key
    ? balance(next, remove(tree.left, next.key), tree.right)
    : balance(next, tree.left, remove(tree.right, next.key));
}

const first = <Value>(tree: Node<Value>): Node<Value> => (tree.left === undefined ? tree : first(tree.left));
const last = <Value>(tree: Node<Value>): Node<Value> => (tree.right === undefined ? tree : last(tree.right));

export class SortedMap<Value> {
  static readonly #empty = new SortedMap<unknown>(undefined);
  readonly #root: Tree<Value>;

  private constructor(root: Tree<Value>) {
    this.#root = root;
  }

  static empty<Value>(): SortedMap<Value> {
    return SortedMap.#empty as SortedMap<Value>;
  }

  /** Returns a function that adds up a map. It caches the sums of subtrees, so a new version costs O(log n). */
  static summing<Value>(amountOf: (value: Value, key: string) => number): (map: SortedMap<Value>) => number {
    const sums = new WeakMap<Node<Value>, number>();
    const sumOf = (tree: Tree<Value>): number => {
      if (tree === undefined) return 0;
      const known = tree.size < cachedSizeMin ? undefined : sums.get(tree);
      if (known !== undefined) return known;
      const sum = sumOf(tree.left) + amountOf(tree.value, tree.key) + sumOf(tree.right);
      if (tree.size >= cachedSizeMin) sums.set(tree, sum);
      return sum;
    };
    return (map) => sumOf(map.#root);
  }

  get size(): number {
    return sizeOf(this.#root);
  }

  get(key: string): Value | undefined {
    let tree = this.#root;
    while (tree !== undefined) {
      if (key === tree.key) return tree.value;
      tree = key < tree.key ? tree.left : tree.right;
    }
    return undefined;
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  with(key: string, value: Value): SortedMap<Value> {
    return new SortedMap(insert(this.#root, key, value));
  }

  without(key: string): SortedMap<Value> {
    return this.has(key) ? new SortedMap(remove(this.#root, key)) : this;
  }

  /** Yields the entries in order of their keys, from `start` on if it is given. */
  *entries(start?: string): Generator<[string, Value]> {
    const open: Node<Value>[] = [];
    let tree = this.#root;
    while (tree !== undefined || open.length > 0) {
      while (tree !== undefined) {
        if (start !== undefined && tree.key < start) {
          tree = tree.right;
        } else {
          open.push(tree);
          tree = tree.left;
        }
      }
      const next = open.pop();
      if (next === undefined) return;
      yield [next.key, next.value];
      tree = next.right;
    }
  }

  *values(): Generator<Value> {
    for (const [, value] of this.entries()) yield value;
  }
}
