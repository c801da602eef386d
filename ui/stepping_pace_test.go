package ui

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The brokers answer in any order.
var answeringBroker = regexp.MustCompile(`that broker \d deleted`)

// The brokers of this lab are so quick that they report their ISRs between any two keys of the slow operator. The full
// tier takes half a minute for each key.
func TestStopsDoNotDependOnThePace(t *testing.T) {
	t.Parallel()
	const cluster = "brokers 4\ntopic orders assignment 1,2,3;2,3,1;3,1,2\nlag 100ms\ncatch-up 10ms\nstart:\n wait idle\n"
	const down = " kill broker 3\n expect eventually leader orders-2 1\n wait idle\n"
	const back = down + " start broker 3\n expect eventually isr orders-2 1,2,3\n wait idle\n"
	slow := time.Duration(rounds.Tiered(250, 500, 30_000)) * time.Millisecond
	for name, c := range map[string]struct {
		setup   string
		command model.Command
		result  string
	}{
		"deletion":         {"", model.DeleteTopic{Topic: "orders"}, "orders was deleted"},
		"blocked deletion": {down + " delete topic orders\n wait idle\n", model.StartBroker{Broker: 3}, "orders was deleted"},
		"death":            {"", model.KillBroker{Broker: 1}, "✓ replicas offline"},
		"start":            {down, model.StartBroker{Broker: 3}, "✓ replicas online"},
		"shutdown":         {"", model.ShutDownBroker{Broker: 1}, "✓ replicas offline"},
		"election":         {back, model.RunElection{Strategy: model.PreferredStrategy}, "✓ written"},
		"reassignment":     {"", model.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{4, 2, 3}}, "✓ old replicas removed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stops := func(reading time.Duration) (list []string) {
				o, _ := startScenario(t, "pace", cluster+c.setup)
				o.play("idle|4")
				o.stepThrough(c.command)
				o.waitForStop()
				for result := regexp.MustCompile(c.result); o.frame.At != nil; {
					list = append(list, answeringBroker.ReplaceAllString(nextRowsPattern.FindStringSubmatch(o.text())[1], ""))
					time.Sleep(reading)
					o.pressKeys("right")
					o.waitFor("a stop or the result", func() bool {
						return o.frame.Run == model.Paused && !o.steps.hasInFlight() && (o.frame.At != nil || result.MatchString(o.text()))
					})
				}
				return list
			}
			if hurried, leisurely := stops(0), stops(slow); !slices.Equal(hurried, leisurely) {
				t.Errorf("at once:\n%q\nslowly:\n%q", hurried, leisurely)
			}
		})
	}
}
