/** Calls that an implementation may lack. Only `any` does not gain `undefined` by being optional. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Omissible<Calls> = { [Name in keyof Calls]?: any }
