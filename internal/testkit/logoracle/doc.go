// Package logoracle compares the summary of real brokers' logs with what their cluster had in ZooKeeper at that time.
// A test on real brokers records such moments, and tests without Java check the recordings again.
package logoracle
