// Package logtext provides helpers for parsing Kafka's log messages. [Rules] finds the [Rule] that
// handles a message, and a [Pattern] extracts its values. Logs can have millions of lines, so the
// package avoids regular expressions where possible.
package logtext
