// Package javaregex evaluates the regular expressions and replacements in Kafka's settings as Java does.
//
// They decide who a client is, so a near miss is worse than a refusal. Go's engine runs the part of Java's syntax
// that means the same in both. A pattern, a replacement or a text outside that part is an error, which repeats at
// most a few characters of a pattern: a damaged setting can hold a password.
package javaregex
