package dump

import (
	"strings"
	"testing"

	"kstate/model"
)

// A long list is cut, and the rest is counted.
func TestRecordDetailIsBounded(t *testing.T) {
	r := &model.StopReplicaRequest{}
	for i := range 2 * maxListEntries {
		r.Entries = append(r.Entries, model.StopReplicaEntry{TopicPartition: model.TP("orders", int32(i))})
	}
	lines := FieldLines(r)
	if n := len(lines); n > maxListEntries+20 {
		t.Errorf("%d lines", n)
	}
	found := false
	for _, l := range lines {
		found = found || strings.Contains(l.Text(), "and 500 more")
	}
	if !found {
		t.Error("nothing says that entries are left out")
	}
}

// The entries of a list within a list can be told apart.
func TestListsWithinAnEntry(t *testing.T) {
	r := &model.UpdateMetadataRequest{LiveBrokers: []model.Broker{{ID: 2, Epoch: 71, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Host: "b", Port: 9092}, {Listener: "SSL", Host: "::1", Port: 9093}}}, {ID: 3}}}
	var b strings.Builder
	for _, l := range FieldLines(r) {
		b.WriteString(l.Text() + "\n")
	}
	for _, want := range []string{"  ID 2  epoch 71  endpoints PLAINTEXT://b:9092, SSL://[::1]:9093  rack none", "  ID 3  epoch 0  endpoints none  rack none"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("no %q in\n%s", want, b.String())
		}
	}
}

func TestFieldName(t *testing.T) {
	for in, want := range map[string]string{"LeaderEpoch": "leader epoch", "ISR": "ISR", "TopicID": "topic ID", "IsNew": "is new", "RequestID": "request ID", "On": "on", "LeaderAndIsr": "LeaderAndIsr"} {
		if got := fieldLabel(in); got != want {
			t.Errorf("%s: %q, want %q", in, got, want)
		}
	}
}
