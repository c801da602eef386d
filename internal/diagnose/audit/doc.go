// Package audit takes a cluster, and returns what is wrong with it and what helps.
package audit
