// Package graph is Kafka's two state machines as the screen shows them: one type for the states and
// transitions of both, what each means, and where it is in a drawing. It draws nothing.
package graph
