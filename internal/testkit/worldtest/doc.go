// Package worldtest has brokers for tests that run a controller in a world.World.
package worldtest
