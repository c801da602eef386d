// Package cost measures allocations for tests, and memory for benchmarks. Tests hold
// counts, which are the same on every machine; times are only printed, by benchmarks.
//
// Only tests use it. It imports only the standard library.
package cost
