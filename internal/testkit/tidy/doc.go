// Package tidy enforces the repository's structure and style. Its tests check which packages may
// import which, that the engine uses nothing forbidden, that each package has a doc.go, that files
// and functions aren't too long and that the code is formatted with gofmt. Finding bugs is left to
// vet and staticcheck.
//
// The package contains only tests and imports only the standard library. The tests parse source
// files without building them, so they also work on packages that don't compile.
//
// Any package outside the groups under internal/ must be listed in packages_test.go, along with its
// allowed imports.
package tidy
