// Package script implements the language for lab scenarios. A scenario is a text file that
// describes a cluster, what happens to it, where the controller pauses, which faults are injected
// and what the expected results are. It can serve as an exercise, a test or a demonstration. The
// language is documented in docs/scenarios.md, which a test checks for completeness.
//
// Parse reads a scenario, and Scenario.String formats one. A Runner runs a scenario's lines on a
// Stage, which is a lab and controller supplied by the caller. The package also embeds kstate's
// built-in scenarios.
//
// The caller must:
//   - Pass every history record to the Witness, in order and from the beginning.
//   - Ensure that Stage.Execute doesn't return until the command has completed or failed.
package script
