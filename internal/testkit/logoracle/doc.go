// Package logoracle checks kstate's summary of real broker logs against the cluster's state in
// ZooKeeper at the same moment. A test on real brokers records these moments, so that other tests
// can recheck the recordings without Java.
package logoracle
