// Package world is an environment for a controller, in memory. Its ZooKeeper is a
// server.Store, which it calls directly. Its brokers are a function of the caller; without
// one they never answer. It carries out every step at once, in the caller's goroutine, and
// its clock moves only with the steps.
//
// Package whatif runs its controllers in it, and so do tests and simulations. It is not a lab:
// it has no sockets and no simulated brokers.
//
// Duties of the caller:
//   - Use a World from one goroutine at a time.
//   - After each step, take the inputs with Next and give them to the engine in order.
package world
