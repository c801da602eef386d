// Package graph describes Kafka's partition and replica state machines for display. It provides
// common types for the states and transitions of both machines, a short explanation of each, and
// their positions in the diagrams. It doesn't draw anything itself.
package graph
