/** This package has no released API. */
export {}
