//go:build real

package incidents_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// Each incident is followed from audit to the broker's own log, whose summary must begin with what the test did.
func TestRealIncidentsHaveTheirCauseInTheLog(t *testing.T) {
	for _, version := range []string{"2.8.2", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			conf := map[string]string{}
			x := startRealIncidents(t, version, conf)
			x.create("load", []int32{1})
			defer x.keepWriting("load", 20_000)()
			x.logs(x.truncation, `dropped records of lossy-0`, `elected a leader of lossy-0 that was not in sync`)
			x.logs(x.cutLink)
			x.logs(x.killedBroker)
			x.logs(x.damagedCheckpoint, `broker 3 found a damaged checkpoint file`)
			x.logs(func() { x.lackOfHeap(conf) }) // it ends with a start, after which that is over
			x.logs(x.fullDisk, `broker 2 ran out of disk space`)
		})
	}
}

// firstProblem is the beginning of a regular expression for the headline of a summary's first problem.
const firstProblem = `Now:\n(?: [^\n]*\n)*(?:To act on|Not known to be over)[^\n]*\n  - [^\n]*`

// logMark is a place in a broker's log.
type logMark struct {
	broker int32
	offset int
}

func (x *realIncident) logOf(id int32) []byte {
	x.t.Helper()
	data, err := os.ReadFile(x.c.LogPath(id))
	if err != nil {
		x.t.Fatal(err)
	}
	return data
}

func (x *realIncident) mark(id int32) logMark {
	return logMark{id, strings.LastIndexByte(string(x.logOf(id)), '\n') + 1}
}

func (x *realIncident) replaySince(m logMark) clitest.Output {
	x.t.Helper()
	file := filepath.Join(x.t.TempDir(), "server.log")
	if err := os.WriteFile(file, x.logOf(m.broker)[m.offset:], 0o600); err != nil {
		x.t.Fatal(err)
	}
	return clitest.Kstate(x.t, "replay", file)
}

// logs plays an incident, and holds the summaries of all that the brokers log meanwhile against its causes: each is
// among the problems to act on, and nothing else is.
func (x *realIncident) logs(incident func(), causes ...string) {
	x.t.Helper()
	var marks []logMark
	for _, id := range x.c.IDs() {
		marks = append(marks, x.mark(id))
	}
	incident()
	var claims []string
	for _, m := range marks {
		claims = append(claims, drill.Claims(x.replaySince(m).Out)...)
	}
	for _, cause := range causes {
		others := slices.DeleteFunc(slices.Clone(claims), regexp.MustCompile(cause).MatchString)
		if len(others) == len(claims) {
			x.t.Errorf("no log has the cause %q", cause)
		}
		claims = others
	}
	if claims = slices.DeleteFunc(claims, realtest.Lasting.MatchString); len(claims) > 0 {
		x.t.Errorf("other causes are claimed: %q", claims)
	}
}

// summarySince holds the summary of what a broker has logged since a mark against a regular expression.
func (x *realIncident) summarySince(m logMark, want string) {
	x.t.Helper()
	o := x.replaySince(m)
	_, summary, _ := strings.Cut(o.Out, "\nSummary")
	x.t.Logf("kstate replay server.log\n%s%s", summary, o.Err)
	if !regexp.MustCompile(want).MatchString(summary) || strings.Contains(summary, "nothing to act on.") {
		x.t.Errorf("the summary does not match %q, or gives an all-clear", want)
	}
}

// failedStart starts a broker that exits again.
func (x *realIncident) failedStart(id int32) logMark {
	x.t.Helper()
	m := x.mark(id)
	x.c.StartBroker(id)
	x.c.WaitBrokerExit(id)
	return m
}

// leaveBehind writes until the leader is alone in sync. With acks=all, Kafka 2.8 would not answer even then.
func (x *realIncident) leaveBehind(topic string) {
	x.t.Helper()
	if err := x.produce(clitest.Soon(x.t), topic, 5, 100, kgo.LeaderAck()); err != nil {
		x.t.Fatal(err)
	}
	wait.For(x.t, "the ISR shrinks", func() bool { l, _ := x.state(topic); return len(l.ISR) == 1 })
}

// truncation elects a replica that lacks committed records, and brings back the one that has them.
func (x *realIncident) truncation() {
	x.c.CreateTopic("lossy", [][]int32{{3, 2}}, nil)
	x.write("lossy", 100, 100)
	x.c.Link(3).CutFollower(2)
	x.leaveBehind("lossy")
	x.c.TermBroker(3)
	x.c.Link(3).Repair()
	x.ch.JSON(clitest.ExitOK, "elect run --strategy unclean --topic lossy --bootstrap-server "+x.c.Bootstrap())
	x.write("lossy", 1, 100)
	m := x.mark(3)
	x.start(3)
	x.expect("alarms")
	x.summarySince(m, firstProblem+`dropped records of lossy-0`)
	x.heal("lossy")
}

func (x *realIncident) cutLink() {
	x.create("cut", []int32{2, 3})
	m := x.mark(3)
	x.c.Link(2).CutFollower(3)
	x.leaveBehind("cut")
	x.expect("follower-not-fetching broker=3")
	x.says(clitest.ExitFound, "audit", "find the cause in broker 3's server.log")
	x.summarySince(m, firstProblem+`could not fetch from broker 2`)
	x.c.Link(2).Repair()
	x.heal("cut")
}

func (x *realIncident) killedBroker() {
	x.c.TermBroker(3)
	m := x.mark(3)
	x.start(3)
	x.expect("alarms")
	x.c.KillBroker(3)
	x.says(clitest.ExitFound, "audit", "kstate replay server.log")
	x.summarySince(m, `killed`)
	x.expect("broker-down broker=3")
	x.says(clitest.ExitFound, "audit", "why it stopped")
}

func (x *realIncident) damagedCheckpoint() {
	checkpoint := filepath.Join(x.c.DataDir(3), "replication-offset-checkpoint")
	if err := os.WriteFile(checkpoint, make([]byte, 40), 0o600); err != nil { // as after a loss of power
		x.t.Fatal(err)
	}
	x.summarySince(x.failedStart(3), firstProblem+`checkpoint`)
	if err := os.Remove(checkpoint); err != nil {
		x.t.Fatal(err)
	}
	x.expect("broker-down broker=3") // it has halted, and left its session to expire
}

func (x *realIncident) lackOfHeap(conf map[string]string) {
	const setting = "log.cleaner.dedupe.buffer.size"
	conf[setting] = "1000000000"
	x.summarySince(x.failedStart(3), firstProblem+`ran out of heap`)
	delete(conf, setting)
	x.start(3)
}

// fullDisk sends the next checkpoint to a device that is always full.
func (x *realIncident) fullDisk() {
	if _, err := os.Stat("/dev/full"); errors.Is(err, os.ErrNotExist) {
		return
	}
	x.c.TermBroker(2)
	m := x.mark(2)
	x.start(2)
	for _, disk := range x.disks {
		wait.For(x.t, "no checkpoint is being written", func() bool {
			return os.Symlink("/dev/full", filepath.Join(disk, "replication-offset-checkpoint.tmp")) == nil
		})
	}
	x.create("last", []int32{1, 2}, []int32{1, 2})
	x.c.WaitBrokerExit(2)
	x.summarySince(m, firstProblem+`ran out of disk space`)
}

// Whatever a look catches of a follower's bursts, it is called slow, and no restart is advised.
func TestRealIncidentsOfASlowFollower(t *testing.T) {
	const written = 600_000 // bytes per second
	x := startRealIncidents(t, "3.9.2", map[string]string{})
	for _, percent := range []int{60, 33} {
		topic := fmt.Sprint("slow", percent)
		x.create(topic, []int32{1, 2, 3})
		x.c.Link(1).SlowFollower(3, written*percent/100)
		stop := x.keepWriting(topic, written)
		wait.For(t, "broker 3 leaves the ISR", func() bool { l, _ := x.state(topic); return len(l.ISR) == 2 })
		x.expect("follower-not-fetching broker=3") // once it has had replica.lag.time.max.ms
		for range 4 {
			o := x.run("audit")
			t.Logf("at %d%%:\n%s", percent, o.Out)
			if !strings.Contains(o.Out, "broker 3 is fetching too slowly from broker 1") {
				t.Errorf("it is not called slow")
			}
			if strings.Contains(o.Out, "restart") || strings.Contains(o.Out, " left") {
				t.Errorf("a restart is advised, or there is an estimate")
			}
		}
		stop()
		x.c.Link(1).Repair()
		x.expect("alarms")
		x.heal(topic)
	}
}

// keepWriting produces about so many bytes in a second, until stop is called.
func (x *realIncident) keepWriting(topic string, rate int) (stop func()) {
	const size, perSecond = 1000, 5
	ctx, cancel := context.WithCancel(x.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.Tick(time.Second / perSecond); ctx.Err() == nil; <-tick {
			_ = x.produce(ctx, topic, rate/size/perSecond, size, kgo.LeaderAck()) // a load; it ends with an error
		}
	}()
	return func() { cancel(); <-done }
}
