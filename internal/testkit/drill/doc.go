// Package drill injects random faults into a cluster, follows kstate's advice and checks kstate's
// claims against what producers and consumers actually experience. See docs/dev/drill.md for a
// description of rounds and oracles.
//
// These terms are used throughout:
//
//   - A round is one run of the drill, on a new cluster. Its [Plan] lists topics and actions.
//   - A [Site] supplies the cluster: simulated brokers (the lab) or real Kafka.
//   - The harness applies actions to the cluster, and remembers the faults and acknowledged records.
//   - An [Oracle] is a property that must hold in every round. The oracles_*.go files check them.
//   - A finding is a problem that kstate reports, and a remedy is its advice for fixing one.
//
// The drill uses kstate's commands as a script would, through command lines, exit codes and JSON.
// It declares its own types for the JSON so that it detects renamed fields. It reads prose only in
// the summary of kstate replay and in one message of kstate why. The dashboard has no scripting
// interface, so the drill reads its frames directly.
//
// Each round must run in its own test, because the round's cluster is shut down when the test ends.
// The caller must check the Result, which lists kstate's mistakes. The drill itself fails the test
// only if it can't run the round.
package drill
