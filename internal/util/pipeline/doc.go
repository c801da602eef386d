// Package pipeline lets a second processor consume values while the first still produces them.
package pipeline
