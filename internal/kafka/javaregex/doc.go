// Package javaregex evaluates the regular expressions and replacement strings in Kafka's configs
// with Java's semantics. Compile returns a Pattern, from which a Replacer can be created.
//
// These expressions determine a client's identity, so a slightly wrong result is worse than an
// error. The package uses Go's regexp engine and supports only the subset of Java's syntax that
// behaves the same in both languages. Any pattern, replacement or input outside that subset causes
// an error. Errors quote at most a few characters of a pattern, because a malformed config value
// can contain a password.
package javaregex
