package dump

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestFieldLinesCutLongListAndCountRest(t *testing.T) {
	request := &model.StopReplicaRequest{}
	for i := range 2 * maxListEntries {
		request.Entries = append(request.Entries, model.StopReplicaEntry{TopicPartition: model.TP("orders", int32(i))})
	}

	lines := FieldLines(request)

	const maxLines = maxListEntries + 20 // leaves room for the request's other fields
	if len(lines) > maxLines {
		t.Errorf("got %d lines, want at most %d", len(lines), maxLines)
	}
	if want := "and 500 more"; !strings.Contains(joinLines(lines), want) {
		t.Errorf("no line contains %q", want)
	}
}

// A broker's endpoints are a list within the list of brokers. The entries of both must be distinguishable.
func TestFieldLinesShowNestedLists(t *testing.T) {
	endpoints := []model.Endpoint{
		{Listener: "PLAINTEXT", Host: "b", Port: 9092},
		{Listener: "SSL", Host: "::1", Port: 9093},
	}
	request := &model.UpdateMetadataRequest{
		LiveBrokers: []model.Broker{{ID: 2, Epoch: 71, Endpoints: endpoints}, {ID: 3}},
	}

	got := joinLines(FieldLines(request))

	wantLines := []string{
		"  ID 2  epoch 71  endpoints PLAINTEXT://b:9092, SSL://[::1]:9093  rack none",
		"  ID 3  epoch 0  endpoints none  rack none",
	}
	for _, want := range wantLines {
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant it to contain %q", got, want)
		}
	}
}

func TestFieldLabel(t *testing.T) {
	tests := []struct{ field, want string }{
		{"LeaderEpoch", "leader epoch"},
		{"ISR", "ISR"},
		{"TopicID", "topic ID"},
		{"IsNew", "is new"},
		{"RequestID", "request ID"},
		{"On", "on"},
		{"LeaderAndIsr", "LeaderAndIsr"},
	}
	for _, tt := range tests {
		if got := fieldLabel(tt.field); got != tt.want {
			t.Errorf("fieldLabel(%q) = %q, want %q", tt.field, got, tt.want)
		}
	}
}
