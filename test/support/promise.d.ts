// `finally` waits for the promise that its callback returns. TypeScript's own declaration does not say so, and the linter would report it.

interface Promise<T> {
  finally(onFinally: () => PromiseLike<unknown>): Promise<T>;
}
