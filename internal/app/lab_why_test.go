package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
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

// Broker 2 is cut off, so the deletion is still running when broker 3 dies.
func TestABrokerThatHasDeletedItsReplicasBlocksNothing(t *testing.T) {
	t.Parallel()
	d := labtest.StartWithScreen(t, lab.Options{Brokers: 3})
	d.Up()
	d.Do(model.CutBroker{Broker: 2, From: model.ControllerSide})
	d.Do(model.DeleteTopic{Topic: "orders"})
	d.Await("broker 3 has deleted its replicas", func(f *model.Frame) bool {
		r, _ := f.View.Partition(model.TP("orders", 0)).Replica(3)
		return r.State == model.ReplicaDeletionSuccessful
	})
	d.Do(model.KillBroker{Broker: 3})
	d.Do(model.ExpireSession{Broker: 3})
	d.Await("the deletion waits for broker 2 alone", func(f *model.Frame) bool {
		if f.Attention == nil || f.Attention.BrokersDown == 0 || !f.View.TopicsIneligibleForDeletion.Has("orders") {
			return false
		}
		waits := f.Attention.Deletions["orders"].Waits
		return waits != nil && slices.Equal(waits.Brokers, []int32{2})
	})
	for subject, wrong := range map[model.Subject][]string{
		{Kind: model.TopicSubject, Topic: "orders"}: {string(model.OfflineReplicas), string(model.ReplicaDeletionFailed)},
		{Kind: model.BrokerSubject, Broker: 3}:      {rules.WaitsForBroker},
	} {
		d.Press(model.Explain{Subject: subject})
		f := d.Await("the explanation", func(f *model.Frame) bool { return f.Explanation != nil && f.Explanation.Subject == subject })
		for _, cause := range f.Explanation.Causes {
			if slices.Contains(wrong, cause.What) {
				t.Errorf("%v: %s", subject, cause.Subject)
			}
		}
	}
	d.Do(model.HealBroker{Broker: 2})
	d.Await("the topic is gone without broker 3", func(f *model.Frame) bool { return !f.View.KnowsTopic("orders") })
}

// Whatever the screen finds, w on its subject lists it.
func TestWhyListsWhatTheScreenFinds(t *testing.T) {
	t.Parallel()
	for kind, breaks := range map[rules.Kind]func(d *labtest.Lab){
		rules.DeletionBlocked: func(d *labtest.Lab) { d.Cut(3); d.Do(model.DeleteTopic{Topic: "orders"}) },
		rules.LabFailure:      func(d *labtest.Lab) { d.Do(model.CutBroker{Broker: 2, From: model.ControllerSide}) },
		rules.LogDirOffline:   func(d *labtest.Lab) { d.Do(model.FailLogDir{Broker: 2}) },
		rules.ControllerRival: func(d *labtest.Lab) { d.Do(model.RivalTakesOver{}) },
		rules.LeftoverThrottle: func(d *labtest.Lab) {
			d.Do(model.WriteZnode{Path: model.TopicConfigPath("orders"), Data: model.EncodeConfig(map[string]string{"leader.replication.throttled.replicas": "*"})})
		},
	} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			twoDirs := func(_ int32, s *broker.Settings) { s.LogDirs = 2 } // or a broker ends when one fails
			d := labtest.StartWithScreen(t, lab.Options{Brokers: 3, Setup: twoDirs})
			d.Up()
			breaks(d)
			shown := func(f *model.Frame, kind string) bool {
				return f.Attention != nil && slices.ContainsFunc(slices.Collect(f.Attention.All), func(c *model.Concern) bool { return c.Kind == kind })
			}
			f := d.Await("the screen finds it", func(f *model.Frame) bool { return shown(f, string(kind)) })
			for c := range f.Attention.All {
				d.Press(model.Explain{Subject: c.About})
				d.Await("w lists "+c.Text, func(f *model.Frame) bool {
					e := f.Explanation
					passed := c.Kind != string(kind) && !slices.ContainsFunc(slices.Collect(f.Attention.All), func(now *model.Concern) bool { return now.Key == c.Key && now.About == c.About })
					return passed || e != nil && e.Subject == c.About && rules.First(e.Problems, rules.Kind(c.Kind)) != nil
				})
			}
		})
	}
}

func TestADeletionBehindAFailedLogDirectoryNamesIt(t *testing.T) {
	t.Parallel()
	d := labtest.StartWithScreen(t, lab.Options{Brokers: 3, Setup: func(_ int32, s *broker.Settings) { s.LogDirs = 2 }})
	d.Up()
	d.Do(model.FailLogDir{Broker: 2})
	d.Await("the controller knows", func(f *model.Frame) bool { return f.View.OnOfflineDirs(2) > 0 })
	d.Do(model.DeleteTopic{Topic: "orders"})
	d.Press(model.Explain{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 2}})
	f := d.Await("the deletion is waiting for it", func(f *model.Frame) bool {
		if f.Attention == nil || f.Explanation == nil {
			return false
		}
		waits := f.Attention.Deletions["orders"].Waits
		return waits != nil && waits.Other == "a log directory on broker 2" && len(f.Explanation.Causes) > 0 && len(f.Explanation.Causes[0].Resumes) > 0 &&
			slices.ContainsFunc(f.Explanation.Causes, func(x model.Cause) bool { return x.What == rules.WaitsForBroker })
	})
	if first := f.Explanation.Causes[0].Resumes[0].Do; !strings.Contains(first, "repair") {
		t.Errorf("the first advice is %q", first)
	}
}
