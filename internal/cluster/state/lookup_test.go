package state

import (
	"testing"

	"kstate/model"
)

// A Cluster keeps some znodes only in decoded form. Lookup must still know their existence and version.
func TestLookup(t *testing.T) {
	assignment := []byte(`{"partitions":{"0":[1],"1":[1]}}`)
	state := []byte(`{"leader":1,"leader_epoch":0,"isr":[1],"controller_epoch":1}`)
	znodes := []model.Znode{
		{Path: "/brokers/topics/t", Data: assignment, Stat: model.Stat{Version: 4}},
		{Path: "/brokers/topics/t/partitions/0"},
		{Path: "/brokers/topics/t/partitions/0/state", Data: state, Stat: model.Stat{Version: 7}},
		{Path: "/brokers/topics/t/partitions/1/state", Data: []byte("no"), Stat: model.Stat{Version: 8}}, // malformed
		{Path: "/brokers/topics/t/partitions/9/state", Data: state, Stat: model.Stat{Version: 9}},        // not assigned
		{Path: "/admin/delete_topics/t", Stat: model.Stat{Version: 2}},
		{Path: "/brokers/ids", Err: "NoAuth", Code: model.CodeNoAuth},
	}
	s := NewCluster(DefaultConfig())
	for _, z := range znodes {
		s.Apply(z)
	}

	tests := []struct {
		path        string
		wantExists  bool
		wantVersion *int32
		wantErr     bool
	}{
		{path: "/brokers/topics/t", wantExists: true, wantVersion: new(int32(4))},
		{path: "/brokers/topics/t/partitions/0", wantExists: true},
		{path: "/brokers/topics/t/partitions/0/state", wantExists: true, wantVersion: new(int32(7))},
		{path: "/brokers/topics/t/partitions/1/state", wantExists: true, wantVersion: new(int32(8)), wantErr: true},
		{path: "/brokers/topics/t/partitions/9/state", wantExists: true, wantVersion: new(int32(9))},
		{path: "/brokers/topics/t/partitions/2/state"},
		{path: "/brokers/topics/u"},
		{path: "/admin/delete_topics/t", wantExists: true, wantVersion: new(int32(2))},
		{path: "/admin/delete_topics/u"},
		{path: "/brokers/ids", wantExists: true, wantErr: true},
		{path: "/brokers/ids/3", wantErr: true},
	}
	for _, tt := range tests {
		got := s.Lookup(tt.path)
		checkEqual(t, tt.path+": Exists", got.Exists, tt.wantExists)
		checkEqual(t, tt.path+": Version", got.Version, tt.wantVersion)
		checkEqual(t, tt.path+": has Err", got.Err != "", tt.wantErr)
	}
}
