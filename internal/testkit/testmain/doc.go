// Package testmain speeds up test packages that start many small clusters. It runs more tests in parallel,
// because they spend most of their time waiting, and makes garbage collection less frequent.
//
// It is used only by tests and imports only the standard library.
package testmain
