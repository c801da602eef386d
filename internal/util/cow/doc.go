// Package cow implements an ordered copy-on-write map. Copying a [Map] is free, and later writes
// copy only the parts that they change. The controller's in-memory state is built from these maps
// so that the dashboard can take a snapshot at any time and an engine can be forked cheaply.
//
// Map operations are functions rather than methods to reduce build time. Go recompiles every method
// of a generic type in each package that can reach the type, even through an unexported field, and
// nearly all packages reach model.View. A function is compiled only where it is called.
//
// The package imports nothing else from this module.
//
// Each write takes a generation number, which determines whether shared data must be copied first.
// Callers must follow these rules:
//   - Copy a map by assignment (b := a). Afterwards, write to either map only with generations that
//     neither has used before. One counter per owner is enough if it is incremented on every copy
//     and the copy continues from the new number.
//   - Never modify a value that a copy may share. Put a modified copy of the value instead.
package cow
