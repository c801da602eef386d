// Package relay lets a second processor consume values while the first still produces them.
package relay
