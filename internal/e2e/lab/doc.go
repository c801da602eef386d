// Package lab tests the whole program against clusters in the test's own process.
package lab
