// Package world provides an in-memory environment in which to run a controller. A World uses a
// server.Store directly as its ZooKeeper and delegates broker requests to a caller-supplied
// function. Without that function, brokers never respond. Steps execute synchronously in the
// caller's goroutine, and the clock advances only when a step executes.
//
// Package whatif, tests and simulations all run controllers in a World. Unlike the lab, it has no
// sockets or simulated brokers of its own.
//
// A World is not safe for concurrent use. After each step, the caller must drain the queued inputs
// with Next and pass them to the engine in order. TakeStep does this automatically.
package world
