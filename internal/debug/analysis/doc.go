// Package analysis computes the parts of the dashboard that a frame doesn't contain, such as
// findings, explanations, the inspector's tree and election previews. A Worker computes them in the
// background from a frame and a cluster snapshot. It treats every mode alike, handles both the
// present and the history, and never reads from ZooKeeper. A Poller queries the brokers so that
// snapshots of the present can include their responses.
//
// Some behaviour may be surprising:
//   - A Worker has three goroutines, called lanes, because findings, explanations and inspections
//     take seconds on a large cluster and must not delay previews and forecasts. Remedies are
//     simulated on additional goroutines, each with its own fork of the cluster, so that they don't
//     delay newer findings.
//   - Successive frames of the present count as the same moment, so a result stays available until
//     a newer one replaces it. If the moment or the subject changes, the result is gone by the time
//     Submit returns.
//   - A Poller limits its traffic by waiting longer after a round that transferred more bytes. On a
//     large cluster the responses may therefore be minutes old. state.Cluster ignores any that
//     later znode changes have made obsolete.
//   - A Worker runs only on request. Each lane pauses briefly after a job, unless the operator has
//     asked for something new.
package analysis
