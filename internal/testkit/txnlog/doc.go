// Package txnlog writes ZooKeeper transaction logs for tests.
package txnlog
