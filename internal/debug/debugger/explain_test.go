package debugger_test

import (
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

func TestExplanationsFollowTheController(t *testing.T) {
	o := newOutside(2)
	f := open(t, o, o.options())
	f.await("it is the controller", active)
	f.Do(model.Explain{Subject: model.Subject{Kind: model.TopicSubject, Topic: "t1"}})
	x := f.await("t1 is explained", func(x *model.Frame) bool { return x.Explanation != nil })
	if e := x.Explanation; e.Subject.Topic != "t1" || e.Found || !e.Memory {
		t.Errorf("at first: %+v", e)
	}
	o.change(func() { o.store.Apply(0, server.Delete(model.BrokerIDPath(2), -1)) })
	o.change(func() { o.store.Apply(0, server.Create(model.DeleteTopicPath("t1"), nil, 0)) })
	f.await("the deletion waits for the broker", func(x *model.Frame) bool { return x.Explanation.Found })
	f.Do(model.Explain{Subject: model.Subject{Kind: model.TopicSubject, Topic: "t7"}})
	f.await("there is no t7", func(x *model.Frame) bool {
		return x.Explanation != nil && x.Explanation.Subject.Topic == "t7" && strings.Contains(x.Explanation.Answer, "there is no topic t7")
	})
	f.Do(model.Explain{})
	f.await("nothing is explained", func(x *model.Frame) bool { return x.Explanation == nil })
}

// The table of leaders does not promise what the balancer would do while it is off.
func TestTheBalancerIsOff(t *testing.T) {
	o := newOutside(1)
	f := open(t, o, o.options())
	f.await("it is the controller", active)
	f.Do(model.Explain{Subject: model.Subject{Kind: model.LeadershipSubject}})
	x := f.await("the leadership is explained", func(x *model.Frame) bool { return x.Explanation != nil && len(x.Explanation.Balance) > 0 })
	e := *x.Explanation
	e.Balance = []model.BrokerBalance{{Broker: 1, Live: true, Preferring: 2, Elsewhere: 2, Percent: 100, Acts: true, Elects: []string{"t0-0"}}}
	text := ""
	for _, l := range e.Lines(0) {
		text += l.Text + "\n"
	}
	if !strings.Contains(text, "100.0%  is off") || strings.Contains(text, "elects") {
		t.Errorf("the balancer is off:\n%s", text)
	}
}
