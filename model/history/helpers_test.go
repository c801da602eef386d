package history

import (
	"reflect"
	"testing"

	"kstate/model"
)

// checkEqual reports an error unless got and want are deeply equal.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// replicaMove returns the record of a step that moves r from one state to another.
func replicaMove(r model.Replica, from, to model.ReplicaState) Record {
	return Record{Step: &model.MoveReplica{Replica: r, From: from, To: to}}
}
