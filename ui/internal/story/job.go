package story

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A JobKind classifies the controller's work by its trigger, such as a reassignment request or
// a broker failure.
type JobKind uint8

const (
	OtherWork       JobKind = iota // such as a new topic or a failover; for deletions, see Deletion
	Elects                         // a leader election on its own
	MovesLeaders                   // a leader change, such as a drain: reorders replicas, then elects
	Reassigns                      // a partition reassignment
	BrokerKilled                   // a simulated broker was killed, and its session has yet to expire
	BrokerFails                    // a broker's registration has disappeared
	BrokerShutsDown                // a controlled shutdown
	BrokerStarts                   // a broker has registered
	ChangesISRs                    // leaders report that replicas have joined or left their ISRs
	Abandons                       // the operator has abandoned a request
)

// A Job is a unit of controller work, such as draining a broker or handling its failure. It may
// span several controller events. The Step view's heading names the current one.
type Job struct {
	Kind  JobKind
	Cause model.Event // its first event; nil if it starts with a note in the history instead

	// When it started.
	First    int   // number of its first record in the history
	QueuedAt int64 // when its first event was queued, in Unix milliseconds
	At       int64 // when its work started, in Unix milliseconds; 0 until then

	// What it affects.
	PartitionList
	Brokers    []int32 // the brokers that fail, stop, start, or join or leave ISRs; sorted, and nil until known
	LeavesISRs bool    // the brokers leave ISRs instead of joining them

	// A leader change sets a named leader, balances leaders, drains a broker or restores an earlier
	// order. A note in the history announces it. Its kind is MovesLeaders, or Elects if it turns out
	// to need no reorders.
	IsLeaderChange bool
	What           string // the text of the note, such as "drain broker 1"

	// How far it has got.
	milestones           jobMilestones
	reorders             reorderProgress
	reassignmentsStarted int
}

// jobMilestones holds the points in the history that show how far a Job has got.
type jobMilestones struct {
	lastStepAt           int64 // in Unix milliseconds; ignores the handling of ISR reports
	lastTransitionRecord int   // 0 if there has been no transition

	closingRecord int // the note that ends a leader change, or the exit of a broker that shuts down
	nextJobRecord int // the first record of the next job
}

// noMilestones is the progress of a new job. The records that will end it don't exist yet, so
// their numbers are command.Now, which is later than any record.
var noMilestones = jobMilestones{closingRecord: command.Now, nextJobRecord: command.Now}

// isOpen reports whether the job's closing record has yet to be read.
func (job *Job) isOpen() bool { return job.milestones.closingRecord == command.Now }

// isClosed reports whether a leader change has ended, or a broker that shuts down has exited, as of
// frame f.
func (job *Job) isClosed(f *frame.Frame) bool { return job.milestones.closingRecord < f.NextRecord() }
