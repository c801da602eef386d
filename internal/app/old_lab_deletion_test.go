package app_test

import ()

// passed collects the states that something goes through.
type passed[K comparable, S comparable] map[K][]S
