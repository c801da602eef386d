// Package drilltest runs rounds of the fault-injection drill against kstate, in the lab or on real
// Kafka, and defines the test flags that select the rounds. See docs/dev/drill.md.
package drilltest
