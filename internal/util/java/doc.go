// Package java reads text as Java's standard library does, so that kstate accepts the same values
// as Kafka.
package java
