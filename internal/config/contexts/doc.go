// Package contexts reads and writes the file of contexts, which are clusters that the operator has
// saved by name. A Context records how to connect to a cluster, its cluster ID and whether it is
// read-only. See docs/contexts.md for the file format.
//
// The package doesn't know which flags kstate has. The caller must validate flag names and values,
// and must not store passwords.
package contexts
