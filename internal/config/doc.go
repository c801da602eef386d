// Package config parses and interprets the settings in a Kafka broker's server.properties.
//
// A Broker holds the known settings and their sources, and is used to analyze a cluster. Saved is
// the subset that may be written to a file. A Controller holds the settings for kstate's own
// controller. Unlike the other two types, it rejects unsupported settings.
//
// The package doesn't parse kstate's flags or read settings from ZooKeeper.
package config
