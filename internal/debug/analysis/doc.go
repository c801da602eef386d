// Package analysis works out what a screen shows beyond its frame: the findings, the answer to "why?",
// the tree of the inspector, and the preview of an election. A Worker does that in the background,
// from a frame and a snapshot of the cluster, in the same way for every mode and for present and past.
// It reads nothing from ZooKeeper. A Poller asks the brokers, so that the snapshots of the present can
// have their answers.
//
// Not obvious:
//   - A Worker has three goroutines. Findings, explanations and inspections take seconds on a large cluster, and
//     previews and forecasts must not wait. Remedies are tried on further goroutines, each with a fork of
//     the cluster, so that newer findings do not wait either.
//   - The present is one moment that changes: an answer stays until a newer one replaces it. With
//     another moment or subject, it is gone as soon as Submit returns.
//   - A Poller rests for as long as the bytes of its last round demand. So on a large cluster, the answers
//     may be minutes old; state.Cluster ignores those that the znodes have overtaken.
//   - In a Worker, nothing runs unless a request comes. After its work a goroutine rests, unless the
//     operator has asked for something else.
package analysis
