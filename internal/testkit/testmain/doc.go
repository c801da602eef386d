// Package testmain runs the tests of a package that starts many small clusters, so that they wait side by
// side and spend little time on garbage collection.
//
// Only tests use it. It imports only the standard library.
package testmain
