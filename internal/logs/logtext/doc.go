// Package logtext takes apart the messages in Kafka's logs. Lines come by the million, so it avoids regular
// expressions where it can.
package logtext
