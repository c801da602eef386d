package broker

import (
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Kind identifies the type of an Event.
type Kind string

const (
	Started            Kind = "started"             // registered and serving
	Killed             Kind = "killed"              // by Kill, or by the failure of the last log directory
	Stopped            Kind = "stopped"             // by Stop; Err says why it was not controlled
	Registered         Kind = "registered"          // in ZooKeeper, with Epoch; at the start and after each expiry
	RegistrationFailed Kind = "registration-failed" // Err; after an expiry the broker stays unregistered until the next, at a start it may wait
	SessionOpened      Kind = "session-opened"      // a new ZooKeeper session
	SessionExpired     Kind = "session-expired"     // ZooKeeper has ended the session
	Received           Kind = "received"            // Request came in
	Answered           Kind = "answered"            // Response to Request went out
	Unanswered         Kind = "unanswered"          // Request will get no answer
	BadFrame           Kind = "bad-frame"           // Err; the connection is closed
	Sent               Kind = "sent"                // Request went to the controller
	Returned           Kind = "returned"            // Response to Request came, or Err
	ISRWritten         Kind = "isr-written"         // the ISR of Partition, by znode; Err if refused
	ISRAnnounced       Kind = "isr-announced"       // a notification of ISR changes was written
	DirFailed          Kind = "dir-failed"          // log directory Dir
	DirAnnounced       Kind = "dir-announced"       // the notification of a failed directory was written, or Err
)

// An Event describes something that happened to a broker. Its Request and Response are shared and
// must not be modified.
type Event struct {
	At          time.Time
	Broker      int32
	Kind        Kind
	Request     kmsg.Request
	Response    kmsg.Response
	ClientID    string // of a request that came in
	Correlation int32
	Epoch       int64 // Registered
	Partition   model.TopicPartition
	Dir         string
	Err         error
}

// emit hands an event to the observer. The lock is held.
func (b *Broker) emit(e Event) {
	e.At, e.Broker = b.cluster.clock.Now(), b.id
	if b.cluster.cfg.Observe != nil {
		b.cluster.events = append(b.cluster.events, e)
	}
}
