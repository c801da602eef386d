// Package tidy tests the style of the whole tree: which package may import which, what
// the engine must never use, a doc.go for each package, the length of files and
// functions, and gofmt.
//
// It does not look for bugs: vet and staticcheck do that. It contains only tests. They
// parse the files without building them, so they also check packages that do not compile.
//
// It imports only the standard library. A package outside the groups of internal/ must be
// listed in packages_test.go, with what it may import.
package tidy
