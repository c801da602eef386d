package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// A deletion waits for a dead broker. The lab's controller must explain that until the
// broker is back.
func TestADeletionThatWaitsIsExplained(t *testing.T) {
	t.Parallel()
	d := labtest.StartWithScreen(t, lab.Options{Brokers: 3})
	d.Up()
	topic := model.Subject{Kind: model.TopicSubject, Topic: "orders"}
	d.Press(model.Explain{Subject: topic})
	d.Await("orders is explained", func(f *model.Frame) bool {
		return f.Explanation != nil && f.Explanation.Subject == topic && f.Explanation.State == "not-deleting"
	})
	d.Cut(3)
	d.Do(model.DeleteTopic{Topic: "orders"})
	f := d.Await("its deletion waits for broker 3", func(f *model.Frame) bool {
		return f.Explanation != nil && f.Explanation.State == "waiting" && slices.Equal(f.Explanation.BlockedBy, []string{"broker:3"})
	})
	e := f.Explanation
	if !e.Memory || !e.Found || !slices.Equal(e.IneligibleReasons, []model.IneligibleReason{model.OfflineReplicas}) {
		t.Errorf("explained: %+v", e)
	}
	if fix := e.Causes[0].Fix; len(fix) == 0 || fix[0].Do != "start broker 3" {
		t.Errorf("no tried advice: %+v", e.Causes[0])
	}
	for i := range e.Causes {
		for _, ev := range e.Causes[i].Evidence {
			if ev.Path != "" && ev.Missing != (ev.Path == model.BrokerIDPath(3)) {
				t.Errorf("%s: missing %t", ev.Path, ev.Missing)
			}
		}
	}
	d.Back(3)
	d.Await("the topic is gone", func(f *model.Frame) bool {
		return f.Explanation != nil && strings.HasPrefix(f.Explanation.Answer, "there is no topic orders")
	})
}
