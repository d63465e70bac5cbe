/**
 * A comparison of a released type with today's, made by the compiler. Assignability cannot do it: the private fields and
 * brands of two builds never match, and the removal of an optional member passes.
 */

/** The paths under `Path` at which a program that was written against `Old` does not compile against `New`. */
export type Breaks<Old, New, Path extends string> = `<${Walk<Old, New, Path, false, [0, 0, 0, 0]> & string}>`

/** The same for the export `Name` of two modules, if it is a value. */
export type ValueBreaks<Old, New, Name extends string> = Name extends keyof Old
  ? Name extends keyof New
    ? Breaks<Old[Name], New[Name], Name>
    : `<${Name} is missing>`
  : never

type Opaque =
  | string
  | number
  | bigint
  | boolean
  | symbol
  | null
  | undefined
  | void
  | ArrayBufferView
  | AbortSignal
  | Date
  | RegExp
  | ReadonlySet<unknown>
type Call = (...args: never) => unknown
type Construct = abstract new (...args: never) => unknown
type RequiredKeys<T, Key = keyof T> = Key extends keyof T & string ? ({} extends Pick<T, Key> ? never : Key) : never
/** False for a class with private fields and for a decoded protobuf message: a program gets those from the product. */
type IsLiteral<T> = '$unknowns' extends keyof T ? false : { [Key in keyof T]: T[Key] } extends T ? true : false
/** Unlike `keyof`, includes the keys that only some members of a union have. */
type AnyKey<T> = T extends unknown ? keyof T & string : never
type Member<T, Key> = T extends unknown ? (Key extends keyof T ? T[Key] : never) : never

/** `IsInput`: the program supplies the value. `Depth` has one element for each level that is still to be compared. */
type Walk<Old, New, Path extends string, IsInput extends boolean, Depth> = 0 extends 1 & Old
  ? never
  : Depth extends [0, ...infer Rest]
    ? Compare<Exclude<Awaited<Old>, Opaque>, Exclude<Awaited<New>, Opaque>, Path, IsInput, Rest>
    : never

type Compare<Old, New, Path extends string, IsInput extends boolean, Depth> = [Old] extends [never]
  ? never
  : [Old, New] extends [readonly (infer OldItem)[], readonly (infer NewItem)[]]
    ? Walk<OldItem, NewItem, `${Path}[]`, IsInput, Depth>
    : [Old, New] extends [ReadonlyMap<unknown, infer OldValue>, ReadonlyMap<unknown, infer NewValue>]
      ? Walk<OldValue, NewValue, `${Path}.get()`, IsInput, Depth extends unknown[] ? [0, ...Depth] : never>
      : [Old, New] extends [(...args: infer OldArgs) => infer OldResult, (...args: infer NewArgs) => infer NewResult]
        ? | Arguments<OldArgs, NewArgs, Path, IsInput extends true ? false : true, Depth>
          | Walk<OldResult, NewResult, `${Path}()`, IsInput, Depth>
        : [Old, New] extends [
              abstract new (...args: infer OldArgs) => unknown,
              abstract new (...args: infer NewArgs) => unknown,
            ]
          ? Arguments<OldArgs, NewArgs, `new ${Path}`, true, Depth>
          : [Old, New] extends [Call | Construct, Call | Construct]
            ? never
            : [Old] extends [Call | Construct]
              ? `${Path} cannot be called`
              : Members<Old, New, Path, IsInput, Depth>

type Members<Old, New, Path extends string, IsInput extends boolean, Depth> =
  | `${Path}.${Exclude<AnyKey<Old>, AnyKey<New>>} is missing`
  | ([IsInput, IsLiteral<Old>] extends [true, true]
      ? `${Path}.${Exclude<RequiredKeys<New>, RequiredKeys<Old>>} is now required`
      : never)
  | {
      [Key in AnyKey<Old> & AnyKey<New>]: Walk<Member<Old, Key>, Member<New, Key>, `${Path}.${Key}`, IsInput, Depth>
    }[AnyKey<Old> & AnyKey<New>]

type Arguments<Old, New, Path extends string, IsInput extends boolean, Depth> =
  | (IsInput extends true
      ? `${Path} now requires argument ${Exclude<RequiredKeys<New, keyof New & `${number}`>, RequiredKeys<Old>>}`
      : never)
  | {
      [At in keyof Old & keyof New & `${number}`]: Walk<
        Old[At],
        New[At],
        `${Path}(#${At})`,
        IsInput,
        Depth extends unknown[] ? [0, ...Depth] : never
      >
    }[keyof Old & keyof New & `${number}`]

/**
 * `let one = open(); one = wrap(one)` compiles only while the type that `wrap` names fits what `open` returns. These are
 * the functions of a module and its exported types for which that no longer holds. Each side is compared within its own build.
 */
export type ReassignmentBreaks<Old, OldTypes, New, NewTypes> =
  `<${Reassignments<Old, OldTypes, New, NewTypes> & string}>`

type Reassignments<Old, OldTypes, New, NewTypes> = {
  [Name in keyof Old & keyof New & string]: [Old[Name], New[Name]] extends [
    (...args: never) => infer OldResult,
    (...args: never) => infer NewResult,
  ]
    ? {
        [Type in keyof OldTypes & keyof NewTypes & string]: Fits<OldTypes[Type], Awaited<OldResult>> extends true
          ? Fits<NewTypes[Type], Awaited<NewResult>> extends true
            ? never
            : `${Name}() no longer accepts a ${Type}`
          : never
      }[keyof OldTypes & keyof NewTypes & string]
    : never
}[keyof Old & keyof New & string]

type Fits<From, To> = [From] extends [To] ? true : false

/** An override of a method receives its arguments, so each must still always have the members that it always had. */
export type OverrideBreaks<Old, New, Path extends string> = `<${Overrides<Old, New, Path> & string}>`

type Overrides<Old, New, Path extends string> = {
  [Name in keyof Old & keyof New & string]: [Old[Name], New[Name]] extends [
    (...args: infer OldArgs) => unknown,
    (...args: infer NewArgs) => unknown,
  ]
    ? {
        [
          At in keyof OldArgs & keyof NewArgs & `${number}`
        ]: `an override of ${Path}.${Name} may get #${At} without ${Exclude<
          SureKey<OldArgs[At]>,
          SureKey<NewArgs[At]>
        >}`
      }[keyof OldArgs & keyof NewArgs & `${number}`]
    : never
}[keyof Old & keyof New & string]

/** The keys that every member of a union has. Of an array, those of its items. */
type SureKey<T, Given = Exclude<T, Opaque>> = [Given] extends [never]
  ? never
  : keyof ([Given] extends [readonly (infer Item)[]] ? Item : Given) & string
