// Package app runs what the commands of cmd/kstate start: a lab, a scenario, the
// controller of real brokers, or the observation of a live cluster. Tests can start them in
// the same way.
//
// A Source is a cluster to read: a live one, a saved tree, or the past in ZooKeeper's own
// files, which Replay also tells as a story. An Administrator plans changes of a live
// cluster, and a Change is carried out once the operator has agreed.
//
// It doesn't know kstate's flags and doesn't draw. The caller gets a Screen, which delivers
// frames and accepts commands.
//
// What the caller must do: close what it has started.
package app
