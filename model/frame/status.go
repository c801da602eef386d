package frame

import "kstate/model"

// This file defines the parts of a Frame, the dashboard's snapshot of a cluster, that give the status
// of the ZooKeeper connection and of kstate's own background work.

// A Connection describes the ZooKeeper connection.
type Connection struct {
	Session   int64 // session ID
	Connected bool
	Since     int64 // when the connection entered its current state, in Unix milliseconds

	// Heard is the last time that the server responded, confirming that the data was current. It is
	// in Unix milliseconds, or 0 if that isn't measured.
	Heard int64

	Text     string          // the connection's state in words, such as "connected"
	Ensemble *model.Ensemble // the status of each ZooKeeper server; nil if they weren't queried
}

// Progress describes the progress of loading the znodes. Total is 0 if unknown.
type Progress struct {
	Done, Total int
	What        string
}

// A JournalStatus describes problems with writing the journal, the file that records the session.
type JournalStatus struct {
	Lost    uint64 // number of records missing from the journal
	Failing string // why writes are currently failing; empty if they aren't
}

// An InferenceStatus describes how well kstate is tracking a controller in another process, whose in-memory
// state it has to infer.
type InferenceStatus struct {
	On       bool   // kstate is tracking the controller
	Why      string // why kstate isn't tracking the controller, if the On field is false
	Diverged int    // number of partitions and znodes that the controller recently changed in unexpected ways
}

// Asking is the status of broker polling, which the dashboard uses to learn facts that aren't in ZooKeeper.
type Asking struct {
	On      bool   // polling is turned on; see command.AskBrokers
	At      int64  // time of the latest results from the brokers, in Unix milliseconds; 0 if there are none
	Problem string // why some or all brokers couldn't be queried; empty if there was no problem
	Failed  bool   // the Problem concerns every broker, so the findings rest on the znodes alone
	Skipped string // why there is nobody to query; empty if there is
}
