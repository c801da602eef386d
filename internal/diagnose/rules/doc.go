// Package rules knows what can be wrong with a cluster, why, and what may help. Each kind of finding
// is one Rule, in a file rules_*.go. A Checker applies the rules to what the znodes and the brokers' answers
// show (OfCluster), or to a controller's memory (OfMemory).
//
// Findings runs all rules. Explain answers why about one subject: it has the findings about it, and
// tells their story, with causes that are more exact than a finding. Each cause comes with what was seen
// (a znode with its version and content, or what a broker has said) and with the way to fix it. What the data does not show is listed as
// not known, never guessed.
//
// Each job has a type, and files with one prefix: knownCluster (known_), finder (rules_), planner (action_), adviser
// (remedy_, advice_) and explainer (explain_). The files findings_*.go put findings into words.
//
// The package never elects: it asks engine.Preview who would be elected. And it only proposes remedies:
// package audit tries them, and asks for a Safeguard if they do harm. TestedKinds lists those that are
// proven on real brokers.
//
// Duties of the caller: the data must not change while a Checker is in use.
package rules
