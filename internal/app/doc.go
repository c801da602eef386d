// Package app wires a mode together: a lab, a scenario, the controller of real brokers, the observation
// of a live cluster, a replay, and the fork that any of them can go on in. Tests start them in the same
// way as internal/cli does.
//
// It doesn't know kstate's flags and doesn't draw. The caller gets a Screen, which delivers
// frames and accepts commands.
//
// What the caller must do: close what it has started.
package app
