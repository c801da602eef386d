package ui

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/ui/internal/words"
)

// blocked explains a topic whose deletion waits for a broker.
func blocked() *model.Explanation {
	version := int32(4)
	znode := func(path, says string) model.Evidence {
		return model.Evidence{Path: path, Version: &version, Says: says}
	}
	return &model.Explanation{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}, Kind: "topic", Name: "orders", Found: true, Memory: true,
		State: "waiting", Answer: "Deletion of orders is stuck: broker 3 is down and still hosts 3 replicas", IneligibleReasons: []model.IneligibleReason{model.OfflineReplicas}, BlockedBy: []string{"broker:3"},
		Causes: []model.Cause{
			{What: "offline-replica", Subject: "broker 3 is down and still hosts 3 replicas", Holds: true, BlockedBy: []string{"broker:3"}, Evidence: []model.Evidence{
				{Path: "/brokers/ids/3", Missing: true, Says: "broker 3 is not registered"}, znode("/brokers/topics/orders", "broker 3 hosts a replica of partitions 0,1,2"),
				{Says: "replica orders-0@3 is OfflineReplica"}},
				Resumes: []model.Advice{{Remedy: model.Remedy{Do: "start broker 3", Tested: true}, Tried: true}, {Remedy: model.Remedy{Do: "if broker 3 is gone for good, start an empty broker with its id"}}}},
			{What: "reassignment-in-progress", Subject: "orders-1 is being reassigned", Evidence: []model.Evidence{znode("/brokers/topics/orders", "partition 1: adding 3, removing 1")}},
		},
		Facts:    []model.Evidence{znode("/admin/delete_topics/orders", "the deletion request"), {Says: "orders is in topicsToBeDeleted"}},
		NotKnown: []string{"what the brokers' server.properties say"}}
}

// tables explain a partition and the leadership.
func tables() (partition, leadership *model.Explanation) {
	no := false
	partition = &model.Explanation{Subject: ordersPartition1, Kind: "partition", Name: "orders-1", State: "OnlinePartition", Answer: "orders-1 is online, led by broker 1",
		Replicas: []model.ReplicaVerdict{{Broker: 1, Live: true, ShuttingDown: &no, OfflineDir: &no, InISR: true, Clean: true, Leader: true, State: "OnlineReplica"},
			{Broker: 2, State: "OfflineReplica", ShuttingDown: &no}}}
	leadership = &model.Explanation{Subject: model.Subject{Kind: model.LeadershipSubject}, Kind: "leadership", State: "imbalanced", Found: true,
		Answer:  "The preferred replica is not the leader for 4 of 12 partitions",
		Balance: []model.BrokerBalance{{Broker: 1, Live: true, Preferring: 4, Elsewhere: 4, Percent: 100, Acts: true, Elects: []string{"t-0"}}, {Broker: 2, Live: true, Leads: 8, Preferring: 4}}}
	return partition, leadership
}

func TestWhyPane(t *testing.T) {
	partition, leadership := tables()
	for _, size := range terminalSizes {
		var b strings.Builder
		for _, e := range []*model.Explanation{nil, blocked(), partition, leadership} {
			f := deletionFrame()
			s := newScreen(f, size.w, size.h)
			subject := model.Subject{Kind: model.TopicSubject, Topic: "orders"}
			if e != nil {
				subject = e.Subject
			}
			s.explainSubject(subject)
			g := deletionFrame()
			g.Explanation = e
			s.setFrame(g)
			rows := strings.Split(s.text(), "\n")
			fmt.Fprintf(&b, "%s\n%s\n", words.SubjectName(subject), strings.Join(rows[:size.h-1], "\n")) // but for the footer
		}
		checkGolden(t, fmt.Sprintf("why_%dx%d", size.w, size.h), b.String())
	}
}

func TestWhyKeys(t *testing.T) {
	topic := model.Subject{Kind: model.TopicSubject, Topic: "clicks"}
	tree := model.Inspect{Subject: topic, Tree: true, Grain: model.EffectGrain}
	for _, c := range []struct {
		keys []string
		want []model.Command
		has  string
	}{
		{[]string{"2", "w"}, []model.Command{model.Explain{Subject: topic}}, "─ Why ─ topic clicks"},
		{[]string{"2", "w", "w"}, []model.Command{model.Explain{Subject: topic}, model.Explain{}, tree}, "─ Topic clicks ─"},
		{[]string{"2", "w", "w", "w"}, []model.Command{model.Explain{Subject: topic}, model.Explain{}, tree, model.Inspect{}, model.Explain{Subject: topic}}, "─ Why ─"},
		{[]string{"w"}, []model.Command{model.Explain{Subject: model.Subject{Kind: model.ControllerSubject}}}, "─ Why ─ controller"},
		{[]string{"w", "w"}, []model.Command{model.Explain{Subject: model.Subject{Kind: model.ControllerSubject}}, model.Explain{}}, "Needs attention"},
		{[]string{"3", "W"}, []model.Command{model.Explain{Subject: model.Subject{Kind: model.LeadershipSubject}}}, "─ Why ─ leadership"},
		{[]string{"3", "w", "esc"}, []model.Command{model.Explain{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}, model.Explain{}}, "─ Brokers ─"},
	} {
		s := newScreen(deletionFrame(), 100, 30).pressKeys(c.keys...)
		if !reflect.DeepEqual(s.commands, c.want) || !strings.Contains(s.text(), c.has) {
			t.Errorf("%v: commands %#v, want %#v, and %q in\n%s", c.keys, s.commands, c.want, c.has, s.text())
		}
	}
}

// The footer says where w leads. There is nothing to inspect behind an explanation of the
// controller.
func TestFromTheExplanationOfTheController(t *testing.T) {
	footer := func(s *screen) string {
		rows := strings.Split(strings.TrimRight(s.text(), "\n"), "\n")
		return rows[len(rows)-1]
	}
	s := newScreen(deletionFrame(), 160, 50).pressKeys("w")
	if got := footer(s); !strings.Contains(got, "w back") || strings.Contains(got, "w inspect") {
		t.Errorf("of the controller: %q", got)
	}
	if got := footer(newScreen(deletionFrame(), 160, 50).pressKeys("2", "w")); !strings.Contains(got, "w inspect") {
		t.Errorf("of a topic: %q", got)
	}
	if text := s.pressKeys("8").text(); strings.Contains(text, "─ Why ─") || s.why.subject.Kind != model.NoSubject {
		t.Errorf("8 in the inspector leaves %v:\n%s", s.why.subject, text)
	}
}

// After esc the explanation is gone.
func TestLeavingAnExplanation(t *testing.T) {
	for _, size := range terminalSizes {
		for _, keys := range [][]string{{"w"}, {"2", "w"}, {">Queue", "w"}, {"3", "W"}, {"2", "enter", "w"}} {
			s := newScreen(deletionFrame(), size.w, size.h).pressKeys(keys...).pressKeys("esc")
			if text := s.text(); strings.Contains(text, "─ Why ─") || s.view == &s.why {
				t.Errorf("%v esc at %dx%d leaves the explanation there:\n%s", keys, size.w, size.h, text)
			}
			if text := s.pressKeys("8").text(); !strings.Contains(text, "─ Controller ─") || s.why.subject.Kind != model.NoSubject {
				t.Errorf("%v esc 8 at %dx%d shows %v:\n%s", keys, size.w, size.h, s.why.subject, text)
			}
		}
		s := newScreen(deletionFrame(), size.w, size.h).pressKeys("2", "enter", "esc")
		if s.view != &s.topics {
			t.Errorf("%dx%d shows %s after the inspector was left", size.w, size.h, s.viewName(s.view))
		}
	}
}

// The explanation of another subject is not shown.
func TestExplanationOfAnotherSubject(t *testing.T) {
	f := deletionFrame()
	f.Explanation = blocked()
	s := newScreen(f, 80, 24).pressKeys("2", "w")
	if text := s.text(); !strings.Contains(text, "looking for the cause") || strings.Contains(text, "Deletion of orders is stuck") {
		t.Errorf("another subject's explanation is shown:\n%s", text)
	}
}

// A long explanation can be scrolled.
func TestWhyScrolls(t *testing.T) {
	f := deletionFrame()
	f.Explanation = blocked()
	s := newScreen(f, 60, 16)
	s.explainSubject(f.Explanation.Subject)
	if !strings.Contains(s.text(), "more lines") {
		t.Fatalf("nothing says that there is more:\n%s", s.text())
	}
	s.pressKeys("end")
	if text := s.text(); !strings.Contains(text, "server.properties") || strings.Contains(text, "more lines") {
		t.Errorf("the end is not shown:\n%s", text)
	}
	checkFitsTerminal(t, "why", s.draw(), 60, 16)
}

// No row is wider than the terminal, with any size and any names.
func TestWhyStaysInside(t *testing.T) {
	odd := blocked()
	odd.Name = "naïve\x1b[31m\u202e漢字\t" + strings.Repeat("long", 60)
	odd.Subject.Topic = odd.Name
	for i := range odd.Causes {
		odd.Causes[i].Subject += " " + odd.Name
	}
	partition, leadership := tables()
	r := rand.New(rand.NewPCG(3, 4))
	for range rounds.Of(30, 300) {
		w, h := minWidth+r.IntN(140), minHeight+r.IntN(45)
		for _, e := range []*model.Explanation{odd, partition, leadership} {
			f := deletionFrame()
			f.Explanation = e
			s := newScreen(f, w, h)
			s.explainSubject(e.Subject)
			for range r.IntN(4) {
				s.pressKeys([]string{"down", "pgdown", "end", "right", "up"}[r.IntN(5)])
			}
			checkFitsTerminal(t, fmt.Sprintf("%s at %dx%d", e.Kind, w, h), s.draw(), w, h)
		}
	}
}

func TestWhyOpensARemedyAndCopiesItsCommand(t *testing.T) {
	command := "edit " + strings.Repeat("x", 200)
	f := deletionFrame()
	f.Explanation = blocked()
	f.Explanation.Causes[0].Resumes[1].Command = command
	s := newScreen(f, 80, 24)
	s.explainSubject(f.Explanation.Subject)
	checkContains(t, "closed", s.text(), "▸ Try: if broker 3 is gone", "enter open")
	checkContains(t, "open", s.pressKeys("enter").text(), "y copies the whole command", "enter close")
	s.pressKeys("y", "down")
	if got := s.press(keyPress("enter"))(); got != tea.SetClipboard(command)() {
		t.Errorf("it copies %v", got)
	}
}
