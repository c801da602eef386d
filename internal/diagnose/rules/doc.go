// Package rules finds problems in a Kafka cluster, explains their causes and proposes remedies.
//
// Each kind of finding is defined by a Rule in one of the rules_*.go files. A Checker applies the
// rules either to the znodes and the brokers' responses (OfCluster) or to a controller's in-memory
// state (OfMemory). The caller must not modify the underlying data while a Checker is in use.
//
// Checker.Findings runs the rules on the whole cluster. Checker.Explain diagnoses one subject, such
// as a partition or a broker, and breaks its findings down into more specific causes. Each cause
// carries its evidence, such as a znode's version and content or a broker's response, and its
// remedies. Anything that the data doesn't show is reported as unknown rather than guessed.
//
// The package has no election logic of its own and calls engine.Preview to learn who would be elected.
//
// Remedies are proposed as Plan values but aren't tested here. Package audit tests them on a simulated
// copy of the cluster and, if one does harm, adds a safeguard such as Checker.DisableUncleanFirst.
// TestedKinds lists the kinds of remedies that have been verified on real brokers.
//
// The code is organized by type and file name:
//   - Checker (checker*.go) is what other packages call.
//   - knownCluster (known*.go) answers questions about the cluster.
//   - checkPass (check_*.go, rules_*.go) runs the checks and collects findings.
//   - Plan (plan.go, plan_*.go) is a list of actions for the operator.
//   - actionBuilder (action_*.go) builds plans for individual operator actions.
//   - remedyPlanner (remedy_*.go, planner*.go) proposes plans.
//   - The shown_*.go files select the remedies that a report or an explanation shows.
//   - explanationBuilder (explain*.go) builds explanations.
//   - The findings_*.go files format findings for display.
package rules
