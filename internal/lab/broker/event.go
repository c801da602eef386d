package broker

import (
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Kind identifies the type of an Event. The comments name the fields of Event that each kind sets.
type Kind string

// Starting and stopping.
const (
	Started Kind = "started" // the broker is registered and serving
	Killed  Kind = "killed"  // by Kill, or by the failure of the last log directory
	Stopped Kind = "stopped" // by Stop; Err says why the shutdown was not controlled
)

// The ZooKeeper session.
const (
	SessionOpened  Kind = "session-opened"
	SessionExpired Kind = "session-expired"
	Registered     Kind = "registered" // with Epoch, at startup and after each expiry

	// RegistrationFailed comes with Err. After an expiry, the broker stays unregistered until the
	// next one. At startup, it is waiting because of Settings.AwaitOldRegistration.
	RegistrationFailed Kind = "registration-failed"
)

// Requests to the broker.
const (
	Received   Kind = "received"   // Request has arrived
	Answered   Kind = "answered"   // Response to Request was sent
	Unanswered Kind = "unanswered" // Request will get no response
	BadFrame   Kind = "bad-frame"  // the connection is closed because of Err
)

// Requests to the controller.
const (
	Sent     Kind = "sent"     // Request was sent
	Returned Kind = "returned" // Request has ended with Response or Err
)

// ISR changes in ZooKeeper, and log directories.
const (
	ISRWritten   Kind = "isr-written"   // the state znode of Partition was written, unless Err is set
	ISRAnnounced Kind = "isr-announced" // a notification of ISR changes was written, unless Err is set
	DirFailed    Kind = "dir-failed"    // the log directory Dir has failed
	DirAnnounced Kind = "dir-announced" // a notification of that failure was written, unless Err is set
)

// An Event describes something that happened to a broker. Its Request and Response are shared and
// must not be modified.
type Event struct {
	At     time.Time
	Broker int32
	Kind   Kind

	Request     kmsg.Request
	Response    kmsg.Response
	ClientID    string // from the header of a request to the broker
	Correlation int32  // from the same header

	Epoch     int64 // the new broker epoch
	Partition model.TopicPartition
	Dir       string
	Err       error
}

// An eventQueue holds the events that have yet to be passed to Config.Observe.
type eventQueue struct {
	pending    []Event
	delivering bool // a goroutine is passing events to the observer
}

// emit queues an event for the observer. The caller must hold the cluster's lock.
func (b *Broker) emit(e Event) {
	e.At = b.cluster.clock.Now()
	e.Broker = b.id
	if b.cluster.cfg.Observe != nil {
		b.cluster.events.pending = append(b.cluster.events.pending, e)
	}
}

// emitIfAlive takes the cluster's lock and emits an event, unless the process has ended.
func (proc *process) emitIfAlive(e Event) {
	proc.updateIfAlive(func() { proc.broker.emit(e) })
}

// deliverEvents passes the queued events to the observer, with no lock held. If another call is
// already doing so, it leaves the events to that call. This keeps them in order, and lets the
// observer call the cluster's methods.
func (c *Cluster) deliverEvents() {
	for {
		c.mu.Lock()
		if c.events.delivering || len(c.events.pending) == 0 {
			c.mu.Unlock()
			return
		}
		batch := c.events.pending
		c.events.pending = nil
		c.events.delivering = true
		c.mu.Unlock()

		for _, e := range batch {
			c.cfg.Observe(e)
		}
		c.withLock(func() { c.events.delivering = false })
	}
}
