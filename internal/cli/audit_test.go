package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
	"kstate/model"
)

// auditWanted is what a report tree expects of an audit.
type auditWanted struct {
	Expect struct {
		Controller    any              `json:"controller"`
		LiveBrokers   any              `json:"live_brokers"`
		Topics        any              `json:"topics"`
		Partitions    any              `json:"partitions"`
		Problems      []map[string]any `json:"problems"`
		NoProblems    []string         `json:"no_problems"`
		ProblemsExact bool             `json:"problems_exact"`
	}
}

// matchesJSON tells whether have has everything that want has. The order of a list doesn't matter.
func matchesJSON(want, have any) bool {
	switch want := want.(type) {
	case nil:
		return have == nil
	case map[string]any:
		have, ok := have.(map[string]any)
		for k, v := range want {
			ok = ok && matchesJSON(v, have[k])
		}
		return ok
	case []any:
		have, _ := have.([]any)
		texts := func(list []any) (out []string) {
			for _, v := range list {
				out = append(out, fmt.Sprint(v))
			}
			slices.Sort(out)
			return out
		}
		return slices.Equal(texts(want), texts(have))
	}
	return reflect.DeepEqual(want, have)
}

func TestAuditMatchesEveryReportTree(t *testing.T) {
	files, err := filepath.Glob(clitest.Reports + "*.json")
	if err != nil || len(files) < 40 {
		t.Fatalf("only %d trees: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file)[:2], func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var want auditWanted
			if err := json.Unmarshal(text, &want); err != nil {
				t.Fatal(err)
			}
			o := clitest.Kstate(t, "audit", "--tree", file, "--json")
			var have struct {
				Controller, Topics, Partitions any
				LiveBrokers                    any `json:"live_brokers"`
				Problems                       []map[string]any
			}
			if err := json.Unmarshal([]byte(o.Out), &have); err != nil {
				t.Fatalf("%v: %s%s", err, o.Out, o.Err)
			}
			e := &want.Expect
			for _, c := range []struct {
				name       string
				want, have any
			}{{"controller", e.Controller, have.Controller}, {"live_brokers", e.LiveBrokers, have.LiveBrokers}, {"topics", e.Topics, have.Topics}, {"partitions", e.Partitions, have.Partitions}} {
				if c.want != nil && !matchesJSON(c.want, c.have) {
					t.Errorf("%s: %v, want %v", c.name, c.have, c.want)
				}
			}
			checkProblems(t, &want, have.Problems)
			if worse := slices.ContainsFunc(have.Problems, func(p map[string]any) bool { return p["severity"] != string(model.SeverityInfo) }); o.Code != map[bool]int{true: exitFound}[worse] {
				t.Errorf("exit code %d with problems %v", o.Code, have.Problems)
			}
		})
	}
}

func checkProblems(t *testing.T, want *auditWanted, have []map[string]any) {
	t.Helper()
	var kinds []string
	for _, p := range want.Expect.Problems {
		kinds = append(kinds, fmt.Sprint(p["kind"]))
		if !slices.ContainsFunc(have, func(h map[string]any) bool { return matchesJSON(p, h) }) {
			t.Errorf("not found: %v", p)
		}
	}
	for _, h := range have {
		kind := fmt.Sprint(h["kind"])
		if h["severity"] == "" || h["text"] == "" {
			t.Errorf("a finding says nothing: %v", h)
		}
		if slices.Contains(want.Expect.NoProblems, kind) || want.Expect.ProblemsExact && h["severity"] != string(model.SeverityInfo) && !slices.Contains(kinds, kind) {
			t.Errorf("false alarm: %v", h)
		}
	}
}

// sameAsKafka compares a prediction with what Kafka's own controller did.
func sameAsKafka(t *testing.T, want any, args ...string) {
	t.Helper()
	var have any
	if o := clitest.Kstate(t, append(args, "--json")...); json.Unmarshal([]byte(o.Out), &have) != nil || !matchesJSON(want, have) {
		t.Errorf("%v: %s\nwant %v", args, o.Out, want)
	}
}

func TestSuggestedCommandsRepeatLoginButNoPassword(t *testing.T) {
	for digest, shown := range map[string]string{"admin:hush": "<USER:PASSWORD>", "@login": shell.Quote("@login")} {
		inv := &invocation{flagValues: map[string][]string{"zookeeper-tls-ca": {"my ca.pem"}, "zookeeper-digest": {digest}}}
		if have, want := loginArguments(inv), " --zookeeper-tls-ca "+shell.Quote("my ca.pem")+" --zookeeper-digest "+shown; have != want {
			t.Errorf("have %q, want %q", have, want)
		}
	}
}
