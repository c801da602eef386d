package audit

import (
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// spokenCase is a cluster, and what kstate must and must not say of it.
type spokenCase struct {
	name   string
	change func(c *cluster) // of the healthy cluster
	why    string           // the subject, as in "topic t"; empty for audit
	says   []string
	never  []string
}

func checkSpoken(t *testing.T, cases []spokenCase) {
	t.Helper()
	for _, x := range cases {
		c := healthy()
		x.change(c)
		text := spoken(t, auditOf(t, c.Snapshot), x.why)
		for _, words := range x.says {
			if !strings.Contains(text, words) {
				t.Errorf("%s: lacks %q:\n%s", x.name, words, text)
			}
		}
		for _, words := range x.never {
			if strings.Contains(text, words) {
				t.Errorf("%s: says %q:\n%s", x.name, words, text)
			}
		}
	}
}

var subjectKinds = map[string]model.SubjectKind{"topic": model.TopicSubject, "partition": model.PartitionSubject, "replica": model.ReplicaSubject,
	"broker": model.BrokerSubject, "leadership": model.LeadershipSubject, "controller": model.ControllerSubject}

// spoken is the text of kstate why, or without a subject that of kstate audit.
func spoken(t *testing.T, a *Audit, why string) string {
	t.Helper()
	var out strings.Builder
	if why == "" {
		list := a.Check()
		a.AddRemedies(list)
		if err := rules.WriteFindings(&out, a.Cluster, list, 0, rules.Target{}); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	kind, name, _ := strings.Cut(why, " ")
	subject, err := model.ParseSubject(subjectKinds[kind], name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := a.Explain(subject)
	if err == nil {
		err = rules.WriteText(&out, e, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}
