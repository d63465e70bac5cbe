/** @returns the index of the first element that is not below `value`, or the length if there is none */
export function firstFrom<Value extends string | number>(sorted: readonly Value[], value: Value): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as Value) < value) low = middle + 1
    else high = middle
  }
  return low
}
