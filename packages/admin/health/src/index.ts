/** This package has no released names. */
export {}
