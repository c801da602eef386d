package broker

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// Settings configures a simulated broker. A zero field takes the default given in its comment,
// which matches Kafka's unless stated otherwise.
type Settings struct {
	// InterBrokerProtocol determines how the broker registers, changes an ISR and shuts down. The
	// default is model.LatestIBP.
	InterBrokerProtocol model.InterBrokerProtocol
	// Release is the version of the broker's code, which determines the request versions that it
	// accepts. The default is 3.9, whatever the protocol.
	Release model.InterBrokerProtocol

	Host           string   // the address to listen on and to register; default 127.0.0.1
	Port           int32    // default: any free port, which a restart tries to keep
	Listener       string   // the name of the listener for the controller; default PLAINTEXT
	Aliases        []string // further names under which that listener is registered
	ClientListener string   // the name of a second listener, on a port of its own; default: none
	Rack           string   // default: none

	LogDirs int // the number of log directories; default 1
	// Logs and LostLogs are on the disk from the beginning. The lost ones are in the first directory,
	// which then starts out as failed. A second directory is added if that is the only one.
	Logs, LostLogs []model.TopicPartition

	SessionTimeout time.Duration // zookeeper.session.timeout.ms; default 18s
	// AwaitOldRegistration makes a starting broker wait for the registration of an earlier session to
	// disappear, instead of failing as Kafka does. A supervisor that keeps restarting Kafka has the
	// same effect.
	AwaitOldRegistration bool

	CatchUp         time.Duration // how long a follower outside the ISR takes to catch up; default 0
	CatchUpJitter   time.Duration // the most that Config.Rand may add to CatchUp; default 0
	FetchInterval   time.Duration // between fetches of an idle follower (replica.fetch.wait.max.ms); default 500ms
	ReplicaLagTime  time.Duration // replica.lag.time.max.ms; default 30s
	FileDeleteDelay time.Duration // file.delete.delay.ms; default 60s

	// With an InterBrokerProtocol below 2.7-IV2, the broker announces its ISR changes in ZooKeeper.
	ISRCheck    time.Duration // how often it checks whether to announce them; default 2.5s
	ISRLinger   time.Duration // it does so when the last change is this old; default 5s
	ISRMaxDelay time.Duration // or when the last announcement is this old; default 60s

	NoControlledShutdown      bool          // controlled.shutdown.enable=false
	ControlledShutdownRetries int           // controlled.shutdown.max.retries; default 3
	ControlledShutdownBackoff time.Duration // controlled.shutdown.retry.backoff.ms; default 5s
	ControllerSocketTimeout   time.Duration // controller.socket.timeout.ms; default 30s
}

// withDefaults returns s with its zero fields set to their defaults, and an error if it is invalid.
func (s Settings) withDefaults() (Settings, error) {
	if s.InterBrokerProtocol == model.NoIBP {
		s.InterBrokerProtocol = model.LatestIBP
	}
	if s.Release == model.NoIBP {
		s.Release = model.IBP_3_9_IV0
	}

	setDefault(&s.Host, "127.0.0.1")
	setDefault(&s.Listener, "PLAINTEXT")
	setDefault(&s.LogDirs, 1)
	setDefault(&s.SessionTimeout, 18*time.Second)
	setDefault(&s.FetchInterval, 500*time.Millisecond)
	setDefault(&s.ReplicaLagTime, 30*time.Second)
	setDefault(&s.FileDeleteDelay, time.Minute)
	setDefault(&s.ISRCheck, 2500*time.Millisecond)
	setDefault(&s.ISRLinger, 5*time.Second)
	setDefault(&s.ISRMaxDelay, time.Minute)
	setDefault(&s.ControlledShutdownRetries, 3)
	setDefault(&s.ControlledShutdownBackoff, 5*time.Second)
	setDefault(&s.ControllerSocketTimeout, 30*time.Second)
	return s, s.validate()
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

func (s Settings) validate() error {
	durations := map[string]time.Duration{
		"SessionTimeout":  s.SessionTimeout,
		"CatchUp":         s.CatchUp,
		"CatchUpJitter":   s.CatchUpJitter,
		"FetchInterval":   s.FetchInterval,
		"ReplicaLagTime":  s.ReplicaLagTime,
		"FileDeleteDelay": s.FileDeleteDelay,
	}
	for name, d := range durations {
		if d < 0 {
			return fmt.Errorf("setting %s is negative: %s", name, d)
		}
	}

	switch {
	case s.ClientListener == s.Listener || slices.Contains(s.Aliases, s.ClientListener):
		return fmt.Errorf("two listeners are called %s", s.ClientListener)
	case s.LogDirs < 0:
		return fmt.Errorf("setting LogDirs is negative: %d", s.LogDirs)
	case s.Release < s.InterBrokerProtocol:
		return fmt.Errorf("release %s can't speak inter-broker protocol %s", s.Release.Release(), s.InterBrokerProtocol)
	}
	return nil
}
