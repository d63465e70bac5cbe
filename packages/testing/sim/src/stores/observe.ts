/** Calls `onCall` with the result and the arguments of each call of a method. */
export function observe<Name extends string, Target extends Record<Name, (...args: never[]) => unknown>>(
  target: Target,
  name: Name,
  onCall: (result: ReturnType<Target[Name]>, ...args: Parameters<Target[Name]>) => void,
): void {
  const original = target[name]
  const observed = (...args: Parameters<Target[Name]>): unknown => {
    const result = Reflect.apply(original, target, args) as ReturnType<Target[Name]>
    onCall(result, ...args)
    return result
  }
  Object.assign(target, { [name]: observed })
}
