// Package cost measures allocations in tests and memory use in benchmarks. Tests assert only on counts, which
// are the same on every machine. Timings are left to benchmarks, which just print them.
//
// It is used only by tests and imports only the standard library.
package cost
