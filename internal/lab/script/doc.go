// Package script is the language of the lab's scenarios. A scenario is a text that
// describes a cluster, what happens to it, where the controller is paused, which faults
// are injected, and what is expected. It can be an exercise, a test or a demonstration.
// docs/scenarios.md describes the language, and a test checks that it leaves nothing out.
//
// Parse reads a scenario, and Scenario.String writes it. A Runner plays it on a Stage,
// which is a lab with a controller; the caller provides it. This package also contains
// the scenarios that come with kstate.
//
// Duties of the caller:
//   - Pass every record to the Witness, in order, from the start.
//   - Stage.Execute must not return before the command has been carried out or has
//     failed.
package script
