package rules

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// golden holds what is shown against what was.
func golden(t *testing.T, name, have string) {
	t.Helper()
	path := "testdata/" + name
	if *update {
		if err := os.WriteFile(path, []byte(have), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil || string(want) != have {
		t.Errorf("%s differs (%v); -update writes it anew. Now:\n%s", path, err, have)
	}
}

func TestJSON(t *testing.T) {
	var b strings.Builder
	if err := WriteJSON(&b, explain(t, OfCluster(reportNamed(t, "69").survey), model.PartitionSubject, "t-0")); err != nil {
		t.Fatal(err)
	}
	if err := WriteJSON(&b, explain(t, OfCluster(reportNamed(t, "35").survey), model.LeadershipSubject, "")); err != nil {
		t.Fatal(err)
	}
	golden(t, "explanations.json", b.String())
}

// What is left out of a text is counted.
func TestLimit(t *testing.T) {
	var b strings.Builder
	if err := WriteText(&b, explain(t, OfCluster(reportNamed(t, "35").survey), model.LeadershipSubject, ""), 1); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), "... and 2 more") {
		t.Errorf("two rows are left out, and not counted:\n%s", b.String())
	}
}

func TestNamesThatDoNotExist(t *testing.T) {
	c := OfCluster(reportNamed(t, "01").survey)
	for _, x := range []struct {
		kind model.SubjectKind
		name string
		near string // empty: none
	}{
		{model.TopicSubject, "ordrs", "orders"}, {model.TopicSubject, "ORDERS", "orders"}, {model.TopicSubject, "zzzzzz", ""},
		{model.PartitionSubject, "orders-9", "orders-0 to orders-2"}, {model.PartitionSubject, "click-0", "clicks"},
		{model.ReplicaSubject, "orders-7@1", "orders-0 to orders-2"}, {model.BrokerSubject, "77", "1"},
	} {
		s, err := model.ParseSubject(x.kind, x.name)
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Explain(s)
		unknown, ok := errors.AsType[*UnknownError](err)
		if !ok || (x.near == "") != (len(unknown.Near) == 0) || x.near != "" && !slices.Contains(unknown.Near, x.near) {
			t.Errorf("%s %s: %v", x.kind, x.name, err)
		}
	}
	if _, err := c.Explain(model.Subject{}); err == nil {
		t.Error("nothing was asked for, and explained")
	}
}

// What may not be read is neither there nor missing.
func TestWhatMayNotBeRead(t *testing.T) {
	survey := func(znodes ...model.Znode) *Checker {
		s := state.NewCluster(state.DefaultConfig())
		for _, z := range znodes {
			s.Apply(z)
		}
		return OfCluster(s)
	}
	topic := model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{"0":[1]}}`)}
	broker := model.Znode{Path: "/brokers/ids/1", Data: []byte(`{"version":1,"host":"h","port":1}`), Stat: model.Stat{EphemeralOwner: 1}}
	for _, x := range []struct {
		kind    model.SubjectKind
		name    string
		cluster *Checker
	}{
		{model.TopicSubject, "t", survey(topic, model.Znode{Path: "/admin/delete_topics", Err: "NoAuth"})},
		{model.TopicSubject, "u", survey(topic, model.Znode{Path: "/brokers/topics", Err: "NoAuth"})},
		{model.PartitionSubject, "t-0", survey(topic, broker, model.Znode{Path: "/brokers/topics/t/partitions/0/state", Err: "NoAuth"})},
		{model.PartitionSubject, "u-0", survey(model.Znode{Path: "/brokers/topics/u", Err: "NoAuth"})},
		{model.ReplicaSubject, "t-0@1", survey(topic, model.Znode{Path: "/brokers/ids", Err: "NoAuth"})},
		{model.BrokerSubject, "3", survey(topic, model.Znode{Path: "/brokers/ids", Err: "NoAuth"})},
		{model.ControllerSubject, "", survey(topic, model.Znode{Path: "/controller", Err: "NoAuth"})},
	} {
		e := explain(t, x.cluster, x.kind, x.name)
		saysUnknown := strings.Contains(e.Answer, "Cannot tell") || strings.Contains(e.Answer, "unknown")
		namesCause := strings.Contains(strings.Join(e.NotKnown, " "), "NoAuth")
		if e.Undecided == hasError(e) || (!saysUnknown && !namesCause) {
			t.Errorf("%s %s: decided without the evidence: %+v", x.kind, x.name, e)
		}
	}
}

// A marker that has children is what no controller can drop.
func TestMarkerWithChildren(t *testing.T) {
	s := state.NewCluster(state.DefaultConfig())
	for _, path := range []string{"/admin/delete_topics/t", "/admin/delete_topics/t/x"} {
		s.Apply(model.Znode{Path: path})
	}
	s.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{}}`)})
	e := explain(t, OfCluster(s), model.TopicSubject, "t")
	if !e.Found || !slices.Contains(whats(e), "delete-marker-not-removable") || !slices.Contains(whats(e), "no-controller") {
		t.Errorf("causes %v", whats(e))
	}
}

// An epoch that can't be read is no reason why a partition is offline.
func TestAnUnreadableEpochExplainsNoPartition(t *testing.T) {
	r := reportNamed(t, "20")
	r.survey.Apply(model.Znode{Path: model.ControllerEpochPath, Data: []byte("x")})
	e := explain(t, OfCluster(r.survey), model.PartitionSubject, "payments-0")
	if want := "payments-0 is offline: its only in-sync replica is on broker 2, which is down"; e.Answer != want {
		t.Errorf("%q, want %q", e.Answer, want)
	}
}

// Before Kafka 3.7, a topic with fewer replicas than min.insync.replicas refuses producers.
func TestMinISRAboveTheReplicas(t *testing.T) {
	var unknown model.Release
	for release, refused := range map[model.Release]bool{unknown.Until(model.IBP_3_3_IV0): true, unknown: false, unknown.Since(model.IBP_3_7_IV0): false} {
		c := state.DefaultConfig()
		c.Inferred.Release = release
		s := state.NewCluster(c)
		for path, data := range map[string]string{
			"/brokers/ids/1":                       `{"version":4,"host":"a","port":9092,"endpoints":["PLAINTEXT://a:9092"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"jmx_port":-1,"timestamp":"1"}`,
			"/controller_epoch":                    "1",
			"/brokers/topics/t":                    `{"version":2,"partitions":{"0":[1]},"adding_replicas":{},"removing_replicas":{}}`,
			"/brokers/topics/t/partitions/0/state": `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`,
			model.TopicConfigPath("t"):             `{"version":1,"config":{"min.insync.replicas":"2"}}`,
		} {
			s.Apply(model.Znode{Path: path, Data: []byte(data)})
		}
		e := explain(t, OfCluster(s), model.PartitionSubject, "t-0")
		has := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.What == "under-min-isr" })
		if n := s.MinISR().Effective("t", s.View().Partition(model.TP("t", 0))); has != refused || (n > 1) != refused {
			t.Errorf("Kafka %s: refused is %v, and %d replicas are wanted: %s", release, has, n, e.Answer)
		}
		warns := func(f model.Finding) bool {
			return f.Kind == "min-isr-above-replicas" && f.Severity == model.SeverityWarning
		}
		if warned := slices.ContainsFunc(OfCluster(s).Findings(), warns); warned == release.Has(model.IBP_3_7_IV0) {
			t.Errorf("Kafka %s: there is a warning: %v", release, warned)
		}
	}
}
