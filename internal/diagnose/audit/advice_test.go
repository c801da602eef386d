package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func incident(t *testing.T, name string) *state.Snapshot {
	return loadFile(t, "testdata/advice/"+name+".json")
}

func why(t *testing.T, snap *state.Snapshot, kind model.SubjectKind, name string) (e *model.Explanation, text string) {
	t.Helper()
	subject, _ := model.ParseSubject(kind, name)
	e, err := auditOf(t, snap).Explain(subject)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := rules.WriteText(&b, e, 0); err != nil {
		t.Fatal(err)
	}
	return e, b.String()
}

// says checks that a text has these parts, in this order.
func says(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing, or out of order, in\n%s", part, text)
		}
	}
}

// answers are those of brokers that have these logs.
func answers(logs map[int32]map[string][]state.Log) state.BrokerAnswers {
	a := state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{}}
	for id, own := range logs {
		a.Brokers[id] = &state.BrokerAnswer{Epoch: 1, Contact: state.Answered, Dirs: []state.LogDir{{Path: "/data", Total: state.Unknown}}, Logs: own}
	}
	return a
}

func TestAnUncleanElectionKeepsTheLongestLog(t *testing.T) {
	c := healthy()
	c.Znodes.Remove(model.TopicPath("u"))
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.lead("t", -1, 1, "3")
	c.Brokers = answers(map[int32]map[string][]state.Log{1: {"t": {{End: 100}}}, 2: {"t": {{End: 400}}}})
	_, text := why(t, c.Snapshot, model.PartitionSubject, "t-0")
	says(t, text, "make broker 2 the leader of t-0 with an unclean election", "kstate elect run --leader 2 --topic t --partition 0 --bootstrap-server", "(stored on broker 3)",
		"t-0 will be lost (at least 300 offsets, stored on brokers 2 and 3)", "to make broker 1 the leader")
}
