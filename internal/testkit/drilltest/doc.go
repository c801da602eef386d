// Package drilltest plays rounds of the drill against kstate, in the lab or on real Kafka, and has the
// flags that choose them. See docs/dev/drill.md.
package drilltest
