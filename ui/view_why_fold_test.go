package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// withLastResort explains a topic whose second remedy has long steps, and loses records.
func withLastResort() *model.Explanation {
	e := blocked()
	edit := model.Action{Do: "write other brokers into the znode", Command: "zookeeper-shell.sh ... set /brokers/topics/orders " + strings.Repeat("x", 200)}
	e.Causes[0].Resumes[1].Remedy = model.Remedy{
		Do: "if broker 3 is gone for good, write other brokers", If: "if broker 3 is gone for good",
		Order: []model.Action{edit, {Do: "move the controller"}}, Harm: model.LosesAll, Price: "all records of orders-0 are lost",
	}
	return e
}

func TestALongRemedyThatLosesDataIsFolded(t *testing.T) {
	f := deletionFrame()
	f.Explanation = withLastResort()
	s := newScreen(f, 80, 24)
	s.explainSubject(f.Explanation.Subject)
	const folded = "Try: if broker 3 is gone for good: DATA LOSS, 2 steps (enter)"
	if text := s.text(); !strings.Contains(text, folded) || !strings.Contains(text, "Evidence") || strings.Contains(text, "zookeeper-shell") {
		t.Errorf("folded:\n%s", text)
	}
	if text := s.typed("enter").text(); !strings.Contains(text, "all records of orders-0 are lost") || !strings.Contains(text, "2. move the controller") {
		t.Errorf("unfolded:\n%s", text)
	}
	if text := s.typed("enter").text(); !strings.Contains(text, folded) {
		t.Errorf("folded again:\n%s", text)
	}
}

func TestOnlyACureIsGreen(t *testing.T) {
	e := withLastResort()
	lines := e.Lines(0)
	for _, l := range append(lines, withRetreatsFolded(lines)...) {
		if green := whyStyle(&l, e) == good; green != strings.Contains(l.Text, "start broker 3") {
			t.Errorf("%q is green: %v", l.Text, green)
		}
	}
}
