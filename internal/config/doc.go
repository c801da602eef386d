// Package config has the settings of a broker's server.properties: those by which kstate judges a
// cluster (Broker), what of them a file may hold (Saved), and those of its own controller (Controller).
// Only the last refuses what kstate could not honour.
//
// It doesn't know kstate's flags, and doesn't read settings from ZooKeeper.
package config
