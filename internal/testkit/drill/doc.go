// Package drill breaks a cluster at random, follows kstate's advice, and holds kstate against what producers and
// consumers get. docs/dev/drill.md describes rounds and oracles.
//
// It knows kstate's commands only as a program does: by command lines, exit codes and JSON. It reads no sentence,
// and it has types of its own for the JSON, so that a renamed field is noticed. The dashboard has no such
// interface, so the drill reads its frames.
//
// Duties of the caller:
//   - Give each round a test of its own: its cluster ends with that test.
//   - A Result says what kstate got wrong. The test itself fails only if the round can't be played.
package drill
