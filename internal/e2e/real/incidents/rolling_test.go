//go:build real

package incidents_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/analysis"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/zkwatch"
)

// A broker with hundreds of partitions is registered long before it serves them. The logs stay empty, because those
// look like lost ones. The dashboard follows the znodes by watches, so it can be wrong where audit is right.
func TestRealRoutineRollingRestart(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, realkafka.Versions[0]), realkafka.Options{})
	spread := [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}
	topics := []string{model.GroupMetadataTopic}
	for i := range 11 {
		topics = append(topics, fmt.Sprint("topic", i))
	}
	for _, topic := range topics { // one request for all partitions would time out on a busy machine
		c.CreateTopic(topic, slices.Repeat(spread, 10), nil)
	}
	changer := clitest.NewChanger(t, c.Connect())

	j := &restartJudge{t: t, zooKeeper: zkwatch.Options{Servers: c.Connect(), Gate: zkwatch.ReadOnly()}}
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { j.followDashboard(ctx) })
	wg.Go(func() { j.repeatAudit(ctx) })

	j.awaitRounds()
	for _, id := range c.IDs() {
		t.Log("restarting broker", id)
		c.TermBroker(id)
		j.awaitRounds()
		c.StartBroker(id)
		c.WaitBrokers(c.IDs()...)
		for _, topic := range topics {
			realtest.WholeISRs(t, c, topic)
		}
		j.awaitRounds()
		changer.JSON(clitest.ExitOK, "elect run --strategy preferred --all")
	}
	j.awaitRounds()
}

// restartJudge fails a test at any false alarm of the dashboard or of audit.
type restartJudge struct {
	t             *testing.T
	zooKeeper     zkwatch.Options
	polls, audits atomic.Int64 // how many rounds of the brokers' answers each has judged
	logged        sync.Map
}

func plainProber() *probe.Prober {
	return &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}
}

// awaitRounds waits until both have judged answers that were asked for after the call.
func (j *restartJudge) awaitRounds() {
	polls := j.polls.Load() + 3 // a frame may have the findings of the round before
	audits := j.audits.Load() + 2
	wait.For(j.t, "new answers from the brokers", func() bool { return j.polls.Load() >= polls && j.audits.Load() >= audits })
}

func (j *restartJudge) followDashboard(ctx context.Context) {
	conn, err := zkwatch.Dial(ctx, j.zooKeeper)
	if err != nil {
		j.t.Error(err)
		return
	}
	defer conn.Close()
	options := app.ObserveOptions{Conn: conn, Poller: analysis.NewPoller(plainProber(), time.Second, true), Say: func(text string) { j.t.Log(text) }}
	err = app.Observe(ctx, options, func(s app.Screen) error {
		var askedAt int64
		for {
			select {
			case <-ctx.Done():
				return nil
			case f := <-s.Frames:
				if f.Attention == nil {
					continue
				}
				j.judge("dashboard", f.Attention)
				if at := options.Poller.Status().At; at != askedAt {
					askedAt = at
					j.polls.Add(1)
				}
			}
		}
	})
	if err != nil {
		j.t.Error(err)
	}
}

func (j *restartJudge) repeatAudit(ctx context.Context) {
	live := source.Live{ZooKeeper: j.zooKeeper, Brokers: plainProber(), OnUnasked: func(why string) { j.t.Log(why) }}
	for ; ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
		snap, err := live.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			j.t.Log(err)
			continue
		}
		a, err := audit.Prepare(ctx, snap)
		if err != nil {
			j.t.Log(err)
			continue
		}
		list := a.Check()
		a.AddRemedies(list)
		j.judge("audit", &model.Attention{Concerns: rules.Concerns(list)})
		j.audits.Add(1)
	}
}

// judge allows what is true for a moment, such as a vacant /controller or a broker that is seconds behind.
func (j *restartJudge) judge(who string, a *model.Attention) {
	isHarmful := func(fix model.Fix) bool {
		return strings.Contains(fix.Do, "out of its log director") || strings.Contains(fix.Do, "delete the topic")
	}
	for c := range a.All {
		text := c.Text + c.First
		isPassing := strings.Contains(text, "may just be busy") || strings.Contains(text, "may still be starting")
		isFalse := slices.Contains(neverInRoutine, rules.Kind(c.Kind)) && !isPassing
		fails := isFalse || slices.ContainsFunc(c.Fix, isHarmful)
		if _, seen := j.logged.LoadOrStore([3]any{who, c.Kind, fails}, true); seen {
			continue
		}
		j.t.Logf("%s: %s %s: %s", who, c.Severity, c.Kind, c.Text)
		if fails {
			j.t.Errorf("that is a false alarm, or has harmful advice: %+v", c.Fix)
		}
	}
}
