// Package journal reads and writes recordings of a controller: its inputs, its steps with
// their results, and the operator's commands. A recording consists of JSON lines in
// compressed blocks, each with its own checksum. docs/dev/formats.md describes the format.
//
// The package doesn't run a controller, and needs none to read a step: see Record.StepAt.
// Package debugger runs one when it plays a recording again.
//
// What the caller must do:
//   - Call the methods of a Writer that record from one goroutine at a time, in the order
//     in which things happened. Don't change the recorded values afterwards, because the
//     Writer encodes them later, on its own goroutine.
//   - Close the Writer. Otherwise the last half second may be missing.
//   - Show its Status. If the disk fails, the Writer continues, and only the Status says
//     so.
//
// Secrets are never written: see mask.go.
package journal
