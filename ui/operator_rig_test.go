package ui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/userfile"
	"kstate/model/frame"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/zkwatch"
)

// An operator drives the dashboard of a running cluster, usually a lab with simulated brokers and a
// ZooKeeper server. Unlike on a plain screen, commands take effect. Their results arrive later, as
// frames, so a test alternates between pressing keys and waiting:
//
//	o, _ := startScenario(t, "example", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")
//	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
//	o.waitForText("orders was deleted")
//
// The screen receives frames only while the operator waits. A wait that times out fails the test, so
// waits are also assertions.
type operator struct {
	*screen
	t       *testing.T
	backend app.Screen // sends the frames and executes the commands
}

// newOperator returns an operator with an 80x24 screen, on which notices never expire.
func newOperator(t *testing.T, backend app.Screen) *operator {
	o := &operator{screen: newScreen(nil, 80, 24), t: t, backend: backend}
	o.onSubmit = backend.Submit
	o.notices.neverExpire = true
	return o
}

// labTimeOptions gives a lab or an observer a history that tests can look back in.
var labTimeOptions = app.TimeOptions{HistoryBytes: 64 << 20}

// startScenario starts a lab from a scenario (see docs/scenarios.md), and waits until the scenario's
// "start" section has run. The lab stops when the test ends.
func startScenario(t *testing.T, name, text string) (*operator, *app.Lab) {
	t.Helper()
	return startScenarioWith(t, lab.Options{}, name, text)
}

// startShippedScenario is like startScenario, for a scenario that comes with kstate.
func startShippedScenario(t *testing.T, name string) (*operator, *app.Lab) {
	t.Helper()
	text, _ := script.Text(name)
	return startScenario(t, name, text)
}

// startScenarioWith is like startScenario, with options for the lab's cluster.
func startScenarioWith(t *testing.T, cluster lab.Options, name, text string) (*operator, *app.Lab) {
	t.Helper()
	scenario, err := script.Parse(name, text)
	if err != nil {
		t.Fatal(err)
	}
	l, err := app.StartLab(t.Context(), app.LabOptions{Cluster: cluster, Scenario: scenario, Time: labTimeOptions})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })

	o := newOperator(t, l.Screen(t.Context()))
	o.waitFor("the scenario to be ready", func() bool { return o.hasFrame() && o.frame.Scenario.Ready })
	return o, l
}

// startDefaultLab starts the lab that kstate opens without arguments, and waits for its welcome screen.
func startDefaultLab(t *testing.T) *operator {
	t.Helper()
	options := app.LabOptions{Cluster: lab.Options{Brokers: 3}, KeepLeaders: true, Time: labTimeOptions}
	l, err := app.StartLab(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	l.AwaitController(t.Context())

	o := newOperator(t, l.Screen(t.Context()))
	o.waitFor("the first findings", func() bool { return o.frame.Attention != nil })
	checkContains(t, "the first screen", o.text(), "► Step through a deletion")
	o.waitForMatch("kstate.*No problems found.*Step through a deletion.*kstate observe --zookeeper.*6 ●●●●●●.*15 ▇")
	return o
}

// recordedZooKeeper is the ZooKeeper data of a real Kafka cluster.
var recordedZooKeeper = userfile.Path("../internal/debug/replay/testdata/kafka-3.9.2/zookeeper")

// startReplay opens recordedZooKeeper at the given time.
func startReplay(t *testing.T, at string) *operator {
	options := replay.RecordingOptions{ZooKeeperData: []userfile.Source{recordedZooKeeper}, At: at}
	backend, err := app.ReplayScreen(t.Context(), options, labTimeOptions)
	if err != nil {
		t.Fatal(err)
	}
	return newOperator(t, backend)
}

// observeLab connects a read-only observer to the lab's ZooKeeper. Once that follows the controller,
// it calls use with the observer's 120x36 dashboard.
func observeLab(t *testing.T, l *app.Lab, use func(*operator)) {
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: l.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	options := app.ObserveOptions{Conn: conn, Source: "zk1:2181", Time: labTimeOptions}
	err = app.Observe(t.Context(), options, func(backend app.Screen) error {
		o := newOperator(t, backend)
		o.resize(120, 36)
		o.waitFor("the observer to follow the controller", func() bool {
			return o.frame.Inference != nil && o.frame.Inference.On
		})
		use(o)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// pressSpace pauses or continues the controller. It first waits for the end of any step, because space
// would pause during a step, and continue after it.
func (o *operator) pressSpace() {
	o.t.Helper()
	o.waitFor("the end of the step", func() bool { return !o.steps.hasInFlight() })
	o.pressKeys("space")
}

// waitForText waits until the screen contains text.
func (o *operator) waitForText(text string) {
	o.t.Helper()
	o.waitFor(fmt.Sprintf("the text %q", text), func() bool { return strings.Contains(o.text(), text) })
}

// waitForMatch waits until the screen matches a regular expression, in which "." also matches a line break.
func (o *operator) waitForMatch(pattern string) {
	o.t.Helper()
	re := regexp.MustCompile("(?s)" + pattern)
	o.waitFor("a match of "+pattern, func() bool { return re.MatchString(o.text()) })
}

// waitUntilIdle waits until the controller is idle, and responsive brokers have responded.
func (o *operator) waitUntilIdle() {
	o.t.Helper()
	o.waitFor("an idle controller", func() bool { return labtest.Idle(o.frame) && !awaitsBrokerResponse(o.frame) })
}

// waitForOrdersInSync waits until each partition of the topic orders is online, with all replicas in its ISR.
func (o *operator) waitForOrdersInSync() {
	o.t.Helper()
	o.waitFor("orders to be in sync", o.ordersIsInSync)
}

func (o *operator) ordersIsInSync() bool {
	for _, p := range o.frame.View.Topic("orders").Partitions() {
		// An offline partition doesn't count as under-replicated, so both must be checked.
		if !p.IsOnline() || p.IsUnderReplicated() {
			return false
		}
	}
	return true
}

// waitForNextRecord waits for a badge such as PAUSED or PAST, and for the next record to match pattern.
func (o *operator) waitForNextRecord(badge, pattern string) {
	o.t.Helper()
	re := regexp.MustCompile(pattern)
	o.waitFor(fmt.Sprintf("%s before %s", badge, pattern), func() bool {
		if !strings.Contains(o.text(), "\n "+badge) {
			return false
		}
		next := dump.RecordLine(narration.NextRecord(o.frame))
		return re.MatchString(next.Text)
	})
}

// waitForStop waits until the controller has stopped before a step, and that step has a forecast.
func (o *operator) waitForStop() {
	o.t.Helper()
	o.waitFor("a stop", func() bool {
		return o.frame.Forecast != nil && !o.steps.hasInFlight() && !o.steps.isFastForwarding()
	})
}

// waitFor shows incoming frames until done returns true. If the controller is paused before a step, it
// also waits for the forecast, without which the screen describes only a part of that step.
func (o *operator) waitFor(what string, done func() bool) {
	o.t.Helper()
	timeout := time.After(2 * waitTimeout)
	for awaitsForecast(o.frame) || !done() {
		select {
		case f := <-o.backend.Frames:
			o.setFrame(&f)
		case <-o.replies.ready:
			o.receiveReplies()
		case <-timeout:
			o.t.Fatalf("timed out waiting for %s; the screen shows:\n%s\nnotices: %v", what, o.text(), o.notices.recent())
		}
	}
}

func awaitsForecast(f *frame.Frame) bool {
	isPausedBeforeStep := f.Run == frame.Paused && f.PendingStep != nil && f.Past == nil
	return isPausedBeforeStep && !f.Mode.Observes() && f.Forecast == nil
}
