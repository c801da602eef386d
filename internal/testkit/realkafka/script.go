package realkafka

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"testing"
	"time"
)

const (
	// quietPeriod is how long ZooKeeper must stay unchanged for a step to be over. It defines where one
	// step ends and the next begins, and the recordings were made with it, so don't shorten it.
	quietPeriod = 1500 * time.Millisecond
	// snapshotInterval is how often ZooKeeper is read while a step settles.
	snapshotInterval   = 100 * time.Millisecond
	defaultStepTimeout = 30 * time.Second
)

// An Action is one entry of a script: something that an operator does or that happens to a broker,
// and the state that ZooKeeper must then reach. See Tour for examples.
type Action struct {
	Name  string
	Do    func(*Cluster)
	Until func(Step) bool // if nil, the step ends as soon as ZooKeeper is quiet
	Limit time.Duration   // how long the step may take; 0 means 30 s
}

func (a Action) timeout() time.Duration { return cmp.Or(a.Limit, defaultStepTimeout) }

// RunOptions say who the controller is, and where to read its transitions. The zero value
// is Kafka's own controller on one of the brokers.
type RunOptions struct {
	// OutsideController is the ID of a controller that is not one of the brokers, or 0. It must stay
	// the controller throughout. The recording does not list it as a broker.
	OutsideController int32
	// Transitions is where the transitions are read; nil means the logs of the brokers.
	Transitions *TransitionLog
	// After is called after each action, when ZooKeeper is quiet and before the next
	// action begins. It may be nil.
	After func(i int, s Step)
}

// Run carries out the actions of a script. After each one, it waits until ZooKeeper is
// quiet and the action's condition is true, and records the result. If that takes too
// long, the test fails, but the rest of the script still runs.
func Run(t testing.TB, c *Cluster, script []Action, opts RunOptions) Recording {
	t.Helper()
	log := opts.Transitions
	if log == nil {
		var files []string
		for _, id := range c.IDs() {
			files = append(files, c.LogPath(id))
		}
		log = FollowLogs(files...)
	}

	start := time.Now()
	var recording Recording
	for i, action := range script {
		action.Do(c)
		step := waitUntilSettled(t, c, action, opts.OutsideController)
		step.Name = action.Name
		step.Seconds = time.Since(start).Round(100 * time.Millisecond).Seconds()

		var err error
		step.Transitions, err = log.Next()
		if err != nil {
			t.Fatalf("step %d (%s): %v", i, action.Name, err)
		}
		step.Tree, err = ReadTree(c.Conn, c.Chroot)
		if err != nil {
			t.Fatalf("step %d (%s): %v", i, action.Name, err)
		}
		recording = append(recording, step)

		t.Logf("%6.1f s: %s: %d transitions", step.Seconds, action.Name, len(step.Transitions))
		if !step.Reached {
			t.Errorf("step %d (%s): not reached after %v", i, action.Name, action.timeout())
		}
		if opts.After != nil {
			opts.After(i, step)
		}
	}
	return recording
}

// waitUntilSettled reads ZooKeeper until it is quiet and the action's condition is true, or until the
// action times out. It returns the last snapshot.
func waitUntilSettled(t testing.TB, c *Cluster, action Action, outsideController int32) Step {
	t.Helper()
	deadline := time.Now().Add(action.timeout())
	var previous []byte
	var lastChange time.Time
	for {
		step, err := Snapshot(c.Conn, c.Chroot)
		if err != nil {
			t.Fatalf("%s: %v", action.Name, err)
		}
		if outsideController != 0 {
			mustBeController(t, action.Name, step, outsideController)
			id := strconv.Itoa(int(outsideController))
			step.Brokers = slices.DeleteFunc(step.Brokers, func(broker string) bool { return broker == id })
		}

		encoded, err := json.Marshal(step)
		if err != nil {
			t.Fatalf("%s: encode the snapshot: %v", action.Name, err)
		}
		now := time.Now()
		if !bytes.Equal(encoded, previous) {
			previous = encoded
			lastChange = now
		}

		quiet := now.Sub(lastChange) > quietPeriod
		timedOut := now.After(deadline)
		if quiet || timedOut {
			step.Reached = action.Until == nil || action.Until(step)
			if step.Reached || timedOut {
				return step
			}
		}
		time.Sleep(snapshotInterval)
	}
}

// mustBeController ends the test unless id is the controller. Later steps would be meaningless.
func mustBeController(t testing.TB, actionName string, step Step, id int32) {
	t.Helper()
	if step.Controller == nil {
		t.Fatalf("%s: there is no controller, want %d", actionName, id)
	}
	if *step.Controller != id {
		t.Fatalf("%s: the controller is %d, want %d", actionName, *step.Controller, id)
	}
}
