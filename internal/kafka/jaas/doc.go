// Package jaas parses Java's login configuration: JAAS files (File), the value of sasl.jaas.config
// (Entry) and the system properties in KAFKA_OPTS (Properties).
//
// The package doesn't interpret login module options. It treats their values as secrets and never
// includes them in errors or String results.
package jaas
