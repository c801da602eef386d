// Package app starts and connects the components for each of kstate's modes. StartLab and PlayScenario run a
// simulated cluster, NewControl prepares to control real brokers, Observe and Watch follow a live cluster,
// and ReplayScreen opens a recording. From any dashboard, the operator can fork the cluster and continue in a
// simulated copy. Tests use the same entry points as internal/cli.
//
// The package neither parses flags nor draws anything. The caller receives a Screen, which delivers
// frames and accepts commands.
//
// The caller must close any Lab that it starts. The other modes run until their context is done.
package app
