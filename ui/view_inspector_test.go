package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/dump"
)

// The inspector compares memory and znodes, also if these are missing or unreadable.
func TestInspector(t *testing.T) {
	topic := func(data string) model.Znode {
		return model.Znode{Path: "/kafka/brokers/topics/orders", Data: []byte(data), Stat: model.Stat{Version: 2, Czxid: 80}}
	}
	marker := model.Znode{Path: "/kafka/admin/delete_topics/orders", Missing: true}
	state := model.Znode{Path: "/kafka/brokers/topics/orders/partitions/0/state", Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,3]}`)}
	malformed := state
	malformed.Data = []byte(`{"controller_epoch":1,"leader":"one"}`)
	broker := model.Znode{Path: "/kafka/brokers/ids/2", Stat: model.Stat{Czxid: 99, EphemeralOwner: 0x10002},
		Data: []byte(`{"features":{},"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://10.0.0.9:9092"],"jmx_port":-1,"port":9092,"host":"10.0.0.9","version":5,"timestamp":"1"}`)}
	partition := model.Subject{Kind: model.PartitionSubject, Topic: "orders"}
	var b strings.Builder
	for _, c := range []struct {
		name    string
		frame   *model.Frame
		subject model.Subject
		znodes  []model.Znode
	}{
		{"a topic that is being deleted, its marker gone", deletionFrame(), model.Subject{Kind: model.TopicSubject, Topic: "orders"},
			[]model.Znode{topic(`{"version":2,"partitions":{"0":[1,2,3],"1":[2,3]},"adding_replicas":{"1":[3]},"removing_replicas":{}}`), marker}},
		{"a topic that is unknown", labFrame(), model.Subject{Kind: model.TopicSubject, Topic: "nope"}, []model.Znode{{Path: "/brokers/topics/nope", Missing: true}}},
		{"a partition that is as its znode says", labFrame(), partition, []model.Znode{{Path: state.Path, Data: model.EncodePartitionState(*leadership(1, 0, 1, 2, 3))}, topic(`{"version":1,"partitions":{"0":[1,2,3]}}`)}},
		{"a partition whose state cannot be decoded", labFrame(), partition, []model.Znode{malformed}},
		{"a partition without a state znode", labFrame(), partition, []model.Znode{{Path: state.Path, Missing: true}}},
		{"a replica that its leader has shed", offlineFrame(), model.Subject{Kind: model.ReplicaSubject, Topic: "orders", Broker: 2}, []model.Znode{state}},
		{"a broker that came back elsewhere", labFrame(), model.Subject{Kind: model.BrokerSubject, Broker: 2}, []model.Znode{broker}},
		{"a broker that is gone", offlineFrame(), model.Subject{Kind: model.BrokerSubject, Broker: 2}, []model.Znode{{Path: broker.Path, Missing: true}}},
	} {
		c.frame.Inspection = &model.Inspection{Subject: c.subject, Znodes: c.znodes}
		s := newScreen(c.frame, 100, 32)
		s.inspector.choose(c.subject)
		s.at("Inspector")
		fmt.Fprintf(&b, "%s\n%s\n", c.name, s.text())
	}
	golden(t, "inspector_100x32", b.String())
}

// The inspection of another subject is not shown.
func TestInspectionOfAnotherSubject(t *testing.T) {
	f := inspectedFrame()
	f.StepZnodes, f.At = nil, nil
	s := newScreen(f, 80, 24).typed("2", "enter", "enter")
	if text := s.text(); !strings.Contains(text, "reading the znodes") || strings.Contains(text, "≠ znode") {
		t.Errorf("another subject's znodes are shown:\n%s", text)
	}
}

// The znodes of another step are not shown.
func TestZnodesOfAnotherStep(t *testing.T) {
	f := inspectedFrame()
	f.Position++
	if text := newScreen(f, 80, 24).typed("8").text(); strings.Contains(text, "deleted") || strings.Contains(text, "czxid") {
		t.Errorf("the znodes of another step are shown:\n%s", text)
	}
}

func TestCandidatesOfTheElectionAtHand(t *testing.T) {
	f := paused()
	f.At = &model.Elect{TopicPartition: model.TP("orders", 1), Verdict: model.Verdict{Strategy: model.OfflineStrategy, Leader: 3,
		Candidates: []model.Candidate{{Broker: 2, InISR: true}, {Broker: 3, Registered: true, Online: true, InISR: true}, {Broker: 1, Registered: true, ShuttingDown: true}}}}
	text := newScreen(f, 80, 24).typed("8").text()
	for _, want := range []string{"broker 3 is elected", "  broker 2 is down", "► broker 3 is up and in sync", "  broker 1 is shutting down"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not shown:\n%s", want, text)
		}
	}
}

// Malformed JSON is shown as it is, without a panic.
func FuzzPayload(f *testing.F) {
	for _, s := range []string{`{"a":[1,{"b":"\\"}]}`, `[`, `"`, `{"a":"\u00`, "\x1b[31m", `[[[[]]]]`, `"\"`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var p dump.Payloads
		p.Lines(data)
	})
}

// Secret settings are neither in the inspector nor in a record of the log.
func TestSecretsAreNotShown(t *testing.T) {
	path, data := model.TopicConfigPath("orders"), []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2","retention.ms":"1"}}`)
	var in inspector
	var texts []string
	for _, l := range in.appendZnode(nil, &model.Znode{Path: path, Data: data}) {
		texts = append(texts, l.Text())
	}
	var p dump.Payloads
	for _, l := range dump.CallLines(&model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: path, Data: data}, {Kind: model.OpGet, Path: path}}},
		&model.Result{Ops: []model.OpResult{{}, {Data: data}}}, &p) {
		texts = append(texts, l.Text())
	}
	text := strings.Join(texts, "\n")
	if strings.Contains(text, "hunter2") || strings.Count(text, `"***"`) != 3 || strings.Count(text, `"retention.ms": "1"`) != 3 {
		t.Errorf("shown:\n%s", text)
	}
}
