package finding

import (
	"encoding/json"
	"strings"
	"testing"
)

var (
	manualRemedy    = Remedy{Do: "look at <log>"}
	countedRemedy   = Remedy{Do: "restart", CountsAsFix: true}
	simulatedRemedy = Remedy{Do: "start <id>", Simulated: true, Tested: true}
)

func wantJSON(t *testing.T, v any, want string) {
	t.Helper()
	data, err := marshalUnescaped(v)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.TrimSpace(string(data)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestFindingShowsOnlyItsFixesInJSON(t *testing.T) {
	wantJSON(t, Finding{Remedies: Remedies{manualRemedy}}, `{"kind":"","severity":"","text":""}`)

	wantJSON(t, Finding{Remedies: Remedies{manualRemedy, countedRemedy, simulatedRemedy}},
		`{"kind":"","severity":"","text":"","fix":[{"tested":true,"do":"start <id>"},{"tested":false,"do":"restart"}]}`)
}

func TestDecodedFindingKeepsItsFixes(t *testing.T) {
	const document = `{"kind":"","severity":"","text":"","fix":[{"tested":false,"do":"a"},{"tested":true,"do":"b"}]}`

	var finding Finding
	if err := json.Unmarshal([]byte(document), &finding); err != nil {
		t.Fatal(err)
	}

	wantJSON(t, finding, document)
}

func TestCauseShowsEveryRemedyAndItsSimulatedFixesInJSON(t *testing.T) {
	const otherFields = `{"what":"","subject":"","holds":false,"blocked_by":null,"evidence":null,`

	wantJSON(t, Cause{}, otherFields+`"resumes":[],"fix":null}`)

	wantJSON(t, Cause{Remedies: []Remedy{countedRemedy, simulatedRemedy}},
		otherFields+`"resumes":["restart","start <id>"],"fix":[{"tested":true,"do":"start <id>"}]}`)
}

// The dashboard applies a remedy only if it is still on offer, and may have simulated it anew meanwhile.
func TestRemediesReadAlikeHoweverTheyWereVerified(t *testing.T) {
	shown := Remedy{Do: "elect"}

	if !shown.ReadsLike(Remedy{Do: "elect", Simulated: true, CountsAsFix: true, Steps: []Change{{Do: "elect"}}}) {
		t.Error("a simulation made the remedy a different one")
	}
	if shown.ReadsLike(Remedy{Do: "elect", Loses: []string{"t-0"}}) {
		t.Error("a remedy that loses records reads like one that doesn't")
	}
}
