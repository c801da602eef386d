// Package drill injects random faults into a cluster, follows kstate's advice and checks kstate's
// claims against what producers and consumers actually experience. See docs/dev/drill.md for a
// description of rounds and oracles.
//
// The drill uses kstate's commands as a script would, through command lines, exit codes and JSON,
// and never parses prose. It declares its own types for the JSON so that it detects renamed fields.
// The dashboard has no scripting interface, so the drill reads its frames directly.
//
// Each round must run in its own test, because the round's cluster is shut down when the test ends.
// The caller must check the Result, which lists kstate's mistakes. The drill itself fails the test
// only if it can't run the round.
package drill
