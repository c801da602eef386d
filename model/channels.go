package model

// This file describes the controller's requests to brokers, for display. As in Kafka, the controller
// first collects requests in a batch. Sending the batch puts them in a queue for each broker, which
// is called a channel, and a channel sends one request at a time.

// OpenRequests lists the unsent broker requests in the controller's current batch.
type OpenRequests struct {
	Machine Machine      // the part of the controller that owns the batch
	Entries []BatchEntry // the first few entries, in the order they will be sent; Total counts them all
	Total   int
}

// A BatchEntry describes one partition in an unsent request from the controller to a broker.
type BatchEntry struct {
	Broker int32 // -1 for UpdateMetadata, because every recipient gets the same request
	Kind   RequestKind
	Text   string
}

// A Channel describes the controller's request queue for one broker.
type Channel struct {
	Broker    int32
	Connected bool

	Depth     int    // number of requests awaiting a response, including the one in flight
	Head      string // the request that is in flight or will be sent next
	HeadSince int64  // when Head reached the front of the queue, in Unix milliseconds
	Waited    int64  // how long Head was queued before reaching the front, in milliseconds
	Sent      uint64 // number of requests queued since the channel was opened
}

// SilentAfter is the time in milliseconds after which a broker that hasn't responded is considered
// unresponsive. It is long enough for a request with thousands of partitions, but shorter than
// Kafka's controller.socket.timeout.ms (30 s).
const SilentAfter = 10_000

// Silent returns how long the broker has been unresponsive as of the given time, in milliseconds.
// It measures from when the oldest request reached the front of the queue. It returns 0 if the
// queue is empty or the wait is shorter than SilentAfter.
func (c *Channel) Silent(now int64) int64 {
	if c.Depth == 0 || c.HeadSince <= 0 {
		return 0
	}

	waitedMillis := now - c.HeadSince
	if waitedMillis < SilentAfter {
		return 0
	}
	return waitedMillis
}
