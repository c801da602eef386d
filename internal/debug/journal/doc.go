// Package journal reads and writes recordings of a controller's inputs, its steps and their
// results, and the operator's commands. A recording consists of JSON lines in compressed blocks,
// each with its own checksum. See docs/dev/formats.md for the format.
//
// A Writer creates a recording and a Reader returns its Records. The package doesn't run a
// controller, and Record.StepAt can decode a step without one. To rerun a recording on a
// controller, use package debugger.
//
// Users of a Writer must follow these rules:
//   - Call the recording methods from one goroutine at a time, in the order in which things
//     happened. Don't modify the recorded values afterwards, because the Writer encodes them later
//     on its own goroutine.
//   - Close the Writer, or the last half second may be lost.
//   - Show its Status to the operator. If the disk fails, the Writer keeps running and reports the
//     failure only there.
//
// Secrets are masked before they are written (see mask.go).
package journal
