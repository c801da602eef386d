package observe

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A deletion that waits for a dead broker begins all the same: the controller takes the
// topic offline. One that took over later, or found a move, leaves the topic as it is.
func TestADeletionThatWaitsMustHaveBegun(t *testing.T) {
	const began = "[begun to delete t]"
	for name, c := range map[string]struct {
		asked int64 // when the deletion was requested; the controller took over at 1,000,000
		topic string
		state string // of partition 0
		want  string
	}{
		"nothing was done":            {asked: 1_060_000, want: began},
		"it has begun":                {asked: 1_060_000, state: leaderless, want: "[]"},
		"the controller came later":   {asked: 940_000, want: "[]"},
		"it was just taking over":     {asked: 1_003_000, want: "[]"},
		"a partition is moved, too":   {asked: 1_060_000, topic: `{"version":2,"partitions":{"0":[1,2]},"adding_replicas":{"0":[1]},"removing_replicas":{}}`, want: "[]"},
		"only the dead broker led it": {asked: 1_060_000, state: `{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`, want: "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			o := New(Options{Config: state.DefaultConfig()})
			topic, state := `{"version":1,"partitions":{"0":[1,2]}}`, cluster["/brokers/topics/t/partitions/0/state"]
			if c.topic != "" {
				topic = c.topic
			}
			if c.state != "" {
				state = c.state
			}
			put(o.survey, "/brokers/ids/1", cluster["/brokers/ids/1"])
			put(o.survey, "/brokers/topics/t", topic)
			put(o.survey, "/brokers/topics/t/partitions/0/state", state)
			o.survey.Apply(model.Znode{Path: "/controller", Data: []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), Stat: model.Stat{Ctime: 1_000_000, EphemeralOwner: 1}})
			o.survey.Apply(model.Znode{Path: marker, Stat: model.Stat{Ctime: c.asked}})
			o.deletions.begin(o, c.asked)
			if got := fmt.Sprint(o.silence.undone(o)); got != c.want {
				t.Errorf("the controller has not %s, want %s; %s", got, c.want, o.deletions.followed["t"].Status().Text())
			}
		})
	}
}
