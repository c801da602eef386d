package state

import (
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

func TestBlockedBy(t *testing.T) {
	for name, c := range map[string]struct {
		stage func(*backlogTree) // runs after t has been marked for deletion
		want  []string
	}{
		"nothing is in the way": {},
		"the topic is gone":     {stage: func(b *backlogTree) { b.Znodes.Remove(model.TopicPath("t")) }},
		"the request is gone": {stage: func(b *backlogTree) {
			b.kill(3)
			b.Znodes.Remove(model.DeleteTopicPath("t"))
		}},
		"two brokers are down": {want: []string{"broker:2", "broker:3"}, stage: func(b *backlogTree) {
			b.assign("t", `"0":[1,3,2],"1":[3,1]`)
			b.kill(2)
			b.kill(3)
		}},
		"a broker is down during a reassignment": {want: []string{"broker:3", "reassignment:t-0"}, stage: func(b *backlogTree) {
			b.put(model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}}`)
			b.kill(3)
		}},
		"deletion is disabled": {want: []string{"config:delete.topic.enable"}, stage: func(b *backlogTree) {
			b.kill(3)
			b.Snapshot = b.With(new(config.Broker).With("--override", config.DeleteTopicEnable, "false"))
		}},
	} {
		s := staged(func(b *backlogTree) { b.mark("t") }, c.stage)

		equal(t, name, s.BlockedBy("t"), c.want)
		equal(t, name+": an unknown topic", s.BlockedBy("typo"), nil)
	}
}
