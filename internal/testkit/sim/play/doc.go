// Command play runs the simulation of package sim on a range of seeds, or shows one seed in the
// dashboard.
//
//	go run ./internal/testkit/sim/play --seeds 1000
//	go run ./internal/testkit/sim/play --seed 4711 --dashboard
//
// A seed that fails leaves a trace and a journal, and the command exits with status 1. --help lists
// the flags, and docs/dev/sim.md the faults and checks.
package main
