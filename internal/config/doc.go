// Package config reads the settings of a broker's server.properties that matter to a
// controller.
//
// It doesn't know kstate's flags, and doesn't read settings from ZooKeeper.
package config
