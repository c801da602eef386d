// Package jaas reads how Java programs are told to log in: JAAS files, the value of
// sasl.jaas.config, and the system properties in KAFKA_OPTS.
//
// It doesn't know what a login module's options mean. They are secrets: no error and no String
// repeats a value.
package jaas
