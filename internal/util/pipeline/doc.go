// Package pipeline runs a producer and a consumer concurrently so that they can use separate CPUs.
package pipeline
