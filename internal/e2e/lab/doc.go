// Package lab contains end-to-end tests that run kstate against in-process simulated clusters.
package lab
