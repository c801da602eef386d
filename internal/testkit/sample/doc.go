// Package sample provides a small cluster and ready-made frames as fixtures for dashboard tests.
// Only tests import it.
//
// Each call returns a new value, which the caller may modify.
package sample
