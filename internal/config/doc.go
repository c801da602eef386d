// Package config parses and interprets the settings in a Kafka broker's server.properties.
//
// A Broker holds the known settings and their sources, which kstate uses to analyze a cluster.
// Saved is the subset that may be written to a file. A Controller holds the settings for kstate's
// own controller, and is the only one of the three that rejects settings that kstate can't support.
//
// The package doesn't parse kstate's flags or read settings from ZooKeeper.
package config
