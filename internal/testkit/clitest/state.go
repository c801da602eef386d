package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/wait"
)

// ClusterState is the output of kstate state --json, with the names that scripts use.
type ClusterState struct {
	Controller struct {
		Status string
		Epoch  *int32
	}
	Brokers []struct {
		ID    int32
		State string
	}
	Counts   struct{ Partitions, Replicas map[string]int }
	Replicas []struct {
		Topic     string
		Partition int32
		Broker    int32
		State     string
	}
	Partitions []struct {
		Topic     string
		Partition int32
		State     string
		Leader    *int32
		ISR       []int32
		Epoch     *int32 `json:"leader_epoch"`
	}
	Deletion struct{ Queued []string }
}

// LiveState reads a cluster with kstate state --json.
func LiveState(t testing.TB, addr string) (st ClusterState, err error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	var out, errs bytes.Buffer
	if code := Execute(ctx, []string{"state", "--json", "--zookeeper", addr}, strings.NewReader(""), &out, &errs); code != ExitOK {
		return st, fmt.Errorf("exit code %d: %s", code, errs.String())
	}
	return st, json.Unmarshal(out.Bytes(), &st)
}

// AwaitState waits until the state of a cluster meets a condition.
func AwaitState(t testing.TB, addr, what string, holds func(*ClusterState) bool) {
	t.Helper()
	var last string
	reached := wait.Within(Timeout, func() bool {
		st, err := LiveState(t, addr)
		last = fmt.Sprintf("%+v, %v", st.Counts, err)
		return err == nil && holds(&st)
	})
	if !reached {
		t.Fatalf("within %v the state did not say %s: %s", Timeout, what, last)
	}
}

func OnlineIn(st *ClusterState, partitions, replicas int) bool {
	return st.Counts.Partitions["OnlinePartition"] == partitions && st.Counts.Replicas["OnlineReplica"] == replicas
}

// SameState compares the state of a live cluster with that of its tree file. It ignores the
// mode, the source, and what the file doesn't contain.
func SameState(t *testing.T, a, b Output) {
	t.Helper()
	var states [2]map[string]any
	for i, o := range []Output{a, b} {
		if o.Code != ExitOK {
			t.Fatalf("exit code %d: %s", o.Code, o.Err)
		}
		if err := json.Unmarshal([]byte(o.Out), &states[i]); err != nil {
			t.Fatal(err)
		}
		delete(states[i], "mode")
		delete(states[i], "source")
		for _, broker := range states[i]["brokers"].([]any) {
			delete(broker.(map[string]any), "epoch")
		}
	}
	first, _ := json.Marshal(states[0])
	second, _ := json.Marshal(states[1])
	if string(first) != string(second) {
		t.Errorf("one says\n%s\nthe other\n%s", first, second)
	}
}
