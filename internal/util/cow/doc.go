// Package cow has a map that is copied on write: a copy costs nothing, and what is written
// afterwards costs a little. The memory of a controller is made of such maps, so that the
// screen can look at it at any moment, and so that an engine can be forked.
//
// Map has functions in place of methods, to shorten the build. Go compiles every method of a
// generic type again in each package that can reach the type, even through an unexported field,
// and nearly all packages reach model.View. A function is compiled only where it is called.
//
// It imports nothing from this module.
//
// Duties of the caller:
//   - Copy a map as a value (b := a), and then write to both only with generations that
//     neither had before. One counter per owner is enough: increase it at each copy, and
//     let the copy go on from the same number.
//   - Change no value that a copy may share. Put a changed one instead.
package cow
